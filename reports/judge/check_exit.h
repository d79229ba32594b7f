// The exit codes of `brokersim check`, for histories and for lists.
#pragma once

#include "reports/judge/finding.h"

#include <functional>
#include <string>

namespace brokersim::reports {

inline constexpr int exit_unsupported = 77;
inline constexpr int exit_cannot_judge = 125;

[[nodiscard]] int exit_code(Verdict verdict);

/// The result of `check`; if it throws, 75 for a lack of memory and 70 for a bug, with a message
/// about the file at `path` on standard error.
[[nodiscard]] int exit_code_of(const std::string& path, const std::function<int()>& check) noexcept;

}  // namespace brokersim::reports
