// Summing: the hook through which a caller runs independent attempts in parallel.
#pragma once

#include <cstdint>
#include <functional>

namespace brokersim {

/// Given `count` and `f`, returns f(0) + ... + f(count - 1). May call `f` in other processes.
using Summing =
    std::function<std::uint64_t(std::uint64_t, const std::function<std::uint64_t(std::uint64_t)>&)>;

}  // namespace brokersim
