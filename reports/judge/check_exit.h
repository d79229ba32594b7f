// The exit codes of `brokersim check`, for histories and for lists of sent and received messages.
#pragma once

#include "reports/finding.h"

#include <functional>
#include <string>

namespace brokersim::reports {

inline constexpr int exit_unsupported = 77;
inline constexpr int exit_cannot_judge = 125;

[[nodiscard]] int exit_code(Verdict verdict);

/// Calls `check` and returns its exit code. If it throws, prints an error that names `path` to
/// standard error and returns 75 (out of memory) or 70 (a bug).
[[nodiscard]] int exit_code_of(const std::string& path, const std::function<int()>& check) noexcept;

}  // namespace brokersim::reports
