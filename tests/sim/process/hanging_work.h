// Work for the tests of hang timers: it spins, blocks, or waits for a processor.
#pragma once

#include "sim/process/wall_clock.h"

#include <sched.h>
#include <sys/resource.h>
#include <unistd.h>

namespace brokersim {

inline constexpr std::int64_t tenth_ns = second_ns / 10;

// Both end after a minute, so that a broken timer fails its test.
inline int spin_a_minute() {
    while (cpu_ns() < 60 * second_ns) {
    }
    return 0;
}
inline int block_a_minute() {
    sleep(60);
    return 0;
}

inline void move_to_processor(int processor) {
    cpu_set_t one{};
    CPU_SET(static_cast<std::size_t>(processor), &one);
    sched_setaffinity(0, sizeof one, &one);
}

/// Beside a process that spins there, this one gets about a tenth of the processor.
inline void starve_on(int processor) {
    move_to_processor(processor);
    setpriority(PRIO_PROCESS, 0, getpriority(PRIO_PROCESS, 0) + 10);
}

}  // namespace brokersim
