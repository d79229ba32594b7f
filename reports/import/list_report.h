// The human-readable report of `check --csv`.
#pragma once

#include "reports/import/check_lists.h"

namespace brokersim::reports::lists {

/// The verdict, how the lists were read, the findings, and what they prove.
[[nodiscard]] std::string list_report(const ListCheck& check, const ListVerdict& verdict);

}  // namespace brokersim::reports::lists
