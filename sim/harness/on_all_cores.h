// Shares independent runs among forked processes, one per core.
#pragma once

#include <cstdint>
#include <functional>

namespace brokersim {

/// The cores of this machine, at least 1.
std::uint32_t core_count();

/// Counts the numbers below `count` for which `holds` is true. `holds` may run in another process,
/// so it must have no side effects. The share of a process that cannot start, or dies, runs here.
std::uint64_t count_on_all_cores(std::uint64_t count,
                                 const std::function<bool(std::uint64_t)>& holds);

}  // namespace brokersim
