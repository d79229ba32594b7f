// The accounts of consumer groups, as text and as JSON.
#pragma once

#include "reports/finding.h"

#include <span>
#include <string>

namespace brokersim::reports {

/// The group's name and its sum, without a newline.
[[nodiscard]] std::string account_text(const GroupAccount& group);

/// A few lines for each group; empty without groups.
[[nodiscard]] std::string groups_text(std::span<const GroupAccount> groups);

/// A JSON array with one object for each group.
[[nodiscard]] std::string groups_json(std::span<const GroupAccount> groups);

}  // namespace brokersim::reports
