// The machine's own clocks, for time limits and rates. No run can read them.
#pragma once

#include <chrono>
#include <cstdint>
#include <ctime>

namespace brokersim {

/// Monotonic time in nanoseconds, from an arbitrary start.
inline std::int64_t wall_clock_ns() {
    auto const now = std::chrono::steady_clock::now().time_since_epoch();
    return std::chrono::duration_cast<std::chrono::nanoseconds>(now).count();
}

/// Processor time of this process, in nanoseconds; other processes do not add to it.
inline std::int64_t cpu_ns() {
    timespec now{};
    clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &now);
    return static_cast<std::int64_t>(now.tv_sec) * 1'000'000'000 + now.tv_nsec;
}

inline constexpr std::int64_t second_ns = 1'000'000'000;

}  // namespace brokersim
