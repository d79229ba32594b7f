// Store: merged results as an SQLite file, for ad hoc queries.
#pragma once

#include "reports/results/merge.h"

#include <string>

namespace brokersim::reports {

/// Replaces the file at `path` by one with exactly these results. It is only a copy: it can be made
/// again from the result lines at any time. Returns an error text, or "".
std::string write_store(const std::string& path, const Merge& merge);

}  // namespace brokersim::reports
