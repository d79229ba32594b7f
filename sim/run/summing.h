// Summing: how a caller lets independent runs share its cores.
#pragma once

#include <cstdint>
#include <functional>

namespace brokersim {

/// Adds up its second argument over the numbers below its first one, perhaps in other processes.
using Summing =
    std::function<std::uint64_t(std::uint64_t, const std::function<std::uint64_t(std::uint64_t)>&)>;

}  // namespace brokersim
