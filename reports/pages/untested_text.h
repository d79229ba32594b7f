// The parts of a campaign's reports that say which code no run has reached. Each is empty for a
// campaign without coverage.
#pragma once

#include "reports/results/reached_code.h"

#include <string>

namespace brokersim::reports {

/// For the console: the counts, and the first changed lines that no run has reached.
[[nodiscard]] std::string untested_lines(const Untested& untested);
[[nodiscard]] std::string untested_markdown(const Untested& untested);
[[nodiscard]] std::string untested_html(const Untested& untested);

}  // namespace brokersim::reports
