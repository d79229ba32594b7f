// ProcessClock: the time for which a process itself is to blame.
//
// A process that hangs either spins or is blocked, so the clock counts CPU time and sleep. A
// process that waits for a processor does neither: on a crowded or throttled machine it is slow,
// and its clock stands still.
#pragma once

#include <cstdint>
#include <optional>

namespace brokersim {

/// The CPU time that a process has used; 0 if it no longer exists.
std::int64_t cpu_ns_of(int pid);
/// The oldest child of a process that has not ended.
std::optional<int> live_child_of(int pid);

class ProcessClock {
public:
    struct Reading {
        std::int64_t cpu_ns = 0;
        std::int64_t blocked_ns = 0;
    };

    ProcessClock() = default;
    /// Measures the times of process `pid` from now on.
    explicit ProcessClock(int pid);

    [[nodiscard]] int pid() const { return pid_; }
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
