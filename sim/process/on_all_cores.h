// Shares independent runs among forked processes, as many as fit (worker_count.h).
#pragma once

#include <cstdint>
#include <functional>

namespace brokersim {

/// Adds up `value` of the numbers below `count`. `value` may run in another process, so it must
/// have no side effects. The share of a process that cannot start, or dies, runs here.
std::uint64_t sum_on_all_cores(std::uint64_t count,
                               const std::function<std::uint64_t(std::uint64_t)>& value);

}  // namespace brokersim
