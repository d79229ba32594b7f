// ProcessClock: the time for which a process itself is to blame.
//
// A process that hangs either spins or is blocked, so the clock counts processor time and sleep. A
// process that waits for a processor does neither: on a crowded or throttled machine it is slow,
// and its clock stands still.
#pragma once

#include <cstdint>

namespace brokersim {

/// The state of a process, as the kernel's scheduler has it. runnable: it has a processor or waits
/// for one. paging: in uninterruptible sleep, usually for a disk.
enum class ProcessState : std::uint8_t { runnable, sleeping, paging, stopped, ended };
ProcessState state_of_process(int pid);

class ProcessClock {
public:
    struct Reading {
        std::int64_t cpu_ns = 0;
        std::int64_t blocked_ns = 0;
    };

    /// Counts for this process, from zero.
    void start(int pid);
    /// Call it several times a second, because it samples the state of the process. A long time
    /// between two calls counts as one second: the caller was suspended, and the process with it.
    [[nodiscard]] Reading read();

private:
    int pid_ = -1;
    std::int64_t cpu_at_start_ns_ = 0;
    std::int64_t sampled_at_ns_ = 0;
    bool was_blocked_ = false;
    Reading reading_;
};

}  // namespace brokersim
