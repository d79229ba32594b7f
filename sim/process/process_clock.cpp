// Reads the processor clock of another process, and samples its state in /proc.
#include "sim/process/process_clock.h"

#include "files/text_input.h"
#include "sim/process/wall_clock.h"

#include <fmt/core.h>

#include <algorithm>
#include <ctime>
#include <string>

namespace brokersim {
namespace {

/// 0 if the process has ended.
std::int64_t cpu_ns_of(int pid) {
    clockid_t clock{};
    timespec used{};
    if (pid <= 0 || clock_getcpuclockid(pid, &clock) != 0 || clock_gettime(clock, &used) != 0) {
        return 0;
    }
    return static_cast<std::int64_t>(used.tv_sec) * second_ns + used.tv_nsec;
}

}  // namespace

ProcessState state_of_process(int pid) {
    // "PID (NAME) STATE ...", where the name may contain parentheses; see proc_pid_stat(5).
    std::string const line = read_bytes(fmt::format("/proc/{}/stat", pid)).value_or("");
    std::size_t const name_end = line.rfind(") ");
    switch (name_end == std::string::npos ? 'X' : line[name_end + 2]) {
        case 'R':
            return ProcessState::runnable;
        case 'D':
            return ProcessState::paging;
        case 'T':
        case 't':
            return ProcessState::stopped;
        case 'X':
        case 'Z':
            return ProcessState::ended;
        default:
            return ProcessState::sleeping;
    }
}

void ProcessClock::start(int pid) {
    pid_ = pid;
    cpu_at_start_ns_ = cpu_ns_of(pid);
    sampled_at_ns_ = wall_clock_ns();
    was_blocked_ = false;
    reading_ = {};
}

ProcessClock::Reading ProcessClock::read() {
    constexpr std::int64_t shortest_interval_ns = second_ns / 20;
    std::int64_t const now_ns = wall_clock_ns();
    std::int64_t const interval_ns = now_ns - sampled_at_ns_;
    if (interval_ns < shortest_interval_ns) {
        return reading_;
    }
    std::int64_t const used_ns = std::max(cpu_ns_of(pid_) - cpu_at_start_ns_, reading_.cpu_ns);
    ProcessState const state = state_of_process(pid_);
    // A process that works between its page faults waits for the machine, too.
    bool const is_blocked = state == ProcessState::sleeping || state == ProcessState::stopped ||
                            (state != ProcessState::runnable && used_ns == reading_.cpu_ns);
    // Both samples must agree: a process may have ended its work a moment before this one.
    if (is_blocked && was_blocked_) {
        reading_.blocked_ns += std::min(interval_ns, second_ns);
    }
    reading_.cpu_ns = used_ns;
    was_blocked_ = is_blocked;
    sampled_at_ns_ = now_ns;
    return reading_;
}

}  // namespace brokersim
