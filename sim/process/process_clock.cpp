// Reads the CPU clock of another process, and samples its state in /proc.
#include "sim/process/process_clock.h"

#include "files/text_input.h"
#include "sim/process/wall_clock.h"

#include <fmt/core.h>

#include <algorithm>
#include <ctime>
#include <sstream>
#include <string>

namespace brokersim {
namespace {

/// The scheduler's state letter, as in proc_pid_stat(5); 'X' if the process does not exist.
char state_letter_of(int pid) {
    // "PID (NAME) STATE ...", where the name may contain parentheses.
    std::string const line = read_bytes(fmt::format("/proc/{}/stat", pid)).value_or("");
    std::size_t const name_end = line.rfind(") ");
    return name_end == std::string::npos ? 'X' : line[name_end + 2];
}

}  // namespace

std::int64_t cpu_ns_of(int pid) {
    clockid_t clock{};
    timespec used{};
    if (pid <= 0 || clock_getcpuclockid(pid, &clock) != 0 || clock_gettime(clock, &used) != 0) {
        return 0;
    }
    return static_cast<std::int64_t>(used.tv_sec) * second_ns + used.tv_nsec;
}

std::optional<int> live_child_of(int pid) {
    std::istringstream children{
        read_bytes(fmt::format("/proc/{0}/task/{0}/children", pid)).value_or("")};
    for (int child = 0; children >> child;) {
        if (char const state = state_letter_of(child); state != 'X' && state != 'Z') {
            return child;
        }
    }
    return std::nullopt;
}

ProcessClock::ProcessClock(int pid)
    : pid_{pid}, cpu_at_start_ns_{cpu_ns_of(pid)}, sampled_at_ns_{wall_clock_ns()} {}

ProcessClock::Reading ProcessClock::read() {
    std::int64_t const now_ns = wall_clock_ns();
    std::int64_t const used_ns = std::max(cpu_ns_of(pid_) - cpu_at_start_ns_, reading_.cpu_ns);
    char const state = state_letter_of(pid_);
    // Disk sleep ('D') counts as blocked only if the process used no CPU time since the last
    // sample. Otherwise it is working, and merely slowed by page faults.
    bool const is_blocked = state != 'R' && (state != 'D' || used_ns == reading_.cpu_ns);
    // Count an interval as blocked only if the samples at both of its ends say so: the process may
    // have computed until just before the second sample.
    if (is_blocked && was_blocked_) {
        reading_.blocked_ns += std::min(now_ns - sampled_at_ns_, second_ns);
    }
    reading_.cpu_ns = used_ns;
    was_blocked_ = is_blocked;
    sampled_at_ns_ = now_ns;
    return reading_;
}

}  // namespace brokersim
