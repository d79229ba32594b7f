// The child publishes each event. The parent samples that, the child's CPU clock and its state in
// /proc twenty times a second.
#include "sim/process/watched_process.h"

#include "files/text_input.h"
#include "sim/engine/work_text.h"
#include "sim/process/environment.h"
#include "sim/process/wall_clock.h"

#include <fmt/core.h>

#include <algorithm>
#include <cstring>
#include <ctime>
#include <new>
#include <sstream>
#include <string>
#include <sys/mman.h>
#include <unistd.h>
#include <utility>

namespace brokersim {
namespace {

// A lock would not work across processes.
static_assert(std::atomic<std::uint64_t>::is_always_lock_free);

RunProgress unshared_progress;
RunProgress* current_progress = &unshared_progress;

/// The scheduler's state letter, as in proc_pid_stat(5); 'X' if the process does not exist.
char state_letter_of(int pid) {
    // "PID (NAME) STATE ...", where the name may contain parentheses.
    std::string const line = read_bytes(fmt::format("/proc/{}/stat", pid)).value_or("");
    std::size_t const name_end = line.rfind(") ");
    return name_end == std::string::npos ? 'X' : line[name_end + 2];
}

constexpr const char* progress_variable = "BROKERSIM_PROGRESS_FD";

/// Maps shared memory for a RunProgress: the memory file `descriptor`, or anonymous memory if it is
/// -1.
void* map_progress(int descriptor) {
    void* const memory =
        mmap(nullptr, sizeof(RunProgress), PROT_READ | PROT_WRITE,
             descriptor < 0 ? MAP_SHARED | MAP_ANONYMOUS : MAP_SHARED, descriptor, 0);
    if (memory == MAP_FAILED) {
        throw std::bad_alloc{};
    }
    return memory;
}

Program with_progress(Program program, int descriptor) {
    program.passed_descriptor = descriptor;
    program.environment[progress_variable] = descriptor < 0 ? "" : std::to_string(descriptor);
    return program;
}

/// Decides whether the work or the machine is to blame.
ProcessEnd end_of(const ExitStatus& status) {
    using Kind = ProcessEnd::Kind;
    if (status.exited_with(static_cast<int>(ExitCode::environment))) {
        return {Kind::trouble, "out of memory, or a temporary file failed", "memory"};
    }
    if (status.exited_with(static_cast<int>(ExitCode::scenario))) {
        return {Kind::trouble, "the worker could not read its scenario"};
    }
    if (status.shell_code() == ExitStatus::cannot_execute) {
        return {Kind::trouble, "the worker could not be started"};
    }
    if (status.kind == ExitStatus::Kind::exited) {
        return {Kind::crash, fmt::format("the process ended with exit code {}", status.number),
                fmt::format("exit.{}", status.number)};
    }
    if (status.died_of(SIGKILL)) {
        return {Kind::trouble, "the worker was killed from outside (out of memory?)"};
    }
    const char* const known = sigabbrev_np(status.number);
    std::string const name =
        known == nullptr ? fmt::format("signal.{}", status.number) : fmt::format("SIG{}", known);
    if (status.died_of(SIGHUP) || status.died_of(SIGXCPU)) {
        return {Kind::trouble, "the worker was ended from outside by " + name};
    }
    return {Kind::crash, "the process died of " + name, name};
}

}  // namespace

RunProgress& own_progress() {
    return *current_progress;
}

void share_progress(RunProgress& shared) {
    current_progress = &shared;
}

RunTimer::RunTimer(std::uint64_t seed, std::int64_t limit_ns, AtLimit at_limit,
                   const StopSignal* stop)
    : stop_{stop}, next_check_ns_{at_limit == AtLimit::end_run ? 0 : INT64_MAX} {
    progress_.seed = seed;
    progress_.cpu_deadline_ns = cpu_ns() + std::min(limit_ns, INT64_MAX / 2);
}

void RunTimer::on_event(std::uint64_t event, Time now, const Work& work) {
    constexpr std::uint64_t events_per_check = 64;
    constexpr std::memory_order relaxed = std::memory_order_relaxed;
    std::uint64_t const steps = progress_.steps.load(relaxed) + 1;
    progress_.steps.store(steps, relaxed);
    progress_.is_in_event.store(true, relaxed);
    progress_.event.store(event, relaxed);
    progress_.time_ns.store(now.nanoseconds(), relaxed);
    progress_.kind.store(work.kind, relaxed);
    progress_.target.store(work.target, relaxed);
    if (steps % events_per_check == 0) {
        check_limit();
    }
}

void RunTimer::check_limit() {
    // Reading the CPU clock costs a system call, so read it only once the cheap wall clock, which
    // is never slower, shows that the limit may have been reached.
    if (std::int64_t const now_ns = wall_clock_ns(); now_ns >= next_check_ns_) {
        std::int64_t const left_ns = progress_.cpu_deadline_ns - cpu_ns();
        is_over_limit_ = left_ns <= 0;
        next_check_ns_ = now_ns + left_ns;
    }
}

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

std::string Hang::text() const {
    return fmt::format("event {} does not end: {}", event,
                       work_text(static_cast<std::uint8_t>(kind), target));
}

WatchedProcess::Mapping::Mapping() : descriptor{memfd_create("progress", MFD_CLOEXEC)} {
    // ftruncate() fails under `ulimit -f 0`; anonymous memory is used then.
    if (descriptor >= 0 && ftruncate(descriptor, sizeof(RunProgress)) != 0) {
        close_descriptor();
    }
    progress = new (map_progress(descriptor)) RunProgress;
}

WatchedProcess::Mapping::~Mapping() {
    munmap(progress, sizeof(RunProgress));
    close_descriptor();
}

void WatchedProcess::Mapping::close_descriptor() {
    if (descriptor >= 0) {
        close(std::exchange(descriptor, -1));
    }
}

void attach_to_watchdog() {
    if (std::string const descriptor = environment(progress_variable); !descriptor.empty()) {
        share_progress(*static_cast<RunProgress*>(map_progress(std::stoi(descriptor))));
    }
}

WatchedProcess::WatchedProcess(Program program, const SubprocessOptions& options)
    : process_{with_progress(std::move(program), shared_.descriptor), options} {
    shared_.close_descriptor();
}

WatchedProcess::WatchedProcess(const std::function<int()>& work, const SubprocessOptions& options)
    : process_{[&] {
                   share_progress(*shared_.progress);
                   return work();
               },
               options} {
    shared_.close_descriptor();
}

void WatchedProcess::set_timeout(std::int64_t timeout_ns) {
    shared_.progress->timeout_from_ns = wall_clock_ns();
    shared_.progress->timeout_ns = timeout_ns;
}

std::vector<WatchedProcess::News> WatchedProcess::poll(
    const std::vector<WatchedProcess*>& children) {
    std::vector<const Subprocess*> processes;
    for (const WatchedProcess* const child : children) {
        processes.push_back(&child->process_);
    }
    std::vector<News> news(children.size());
    for (std::size_t const i : Subprocess::wait_for_output(processes)) {
        std::string& text = children[i]->partial_line_;
        children[i]->process_.read(text);
        if (text.ends_with('\n')) {
            text.pop_back();
            news[i].line = std::exchange(text, {});
        }
    }
    for (std::size_t i = 0; i < children.size(); ++i) {
        WatchedProcess& child = *children[i];
        if (!news[i].line) {
            news[i].end = child.process_.has_output() ? child.run_watchdog() : child.wait();
        }
    }
    return news;
}

std::optional<ProcessEnd> WatchedProcess::check() {
    return process_.try_wait() ? wait() : run_watchdog();
}

ProcessEnd WatchedProcess::wait() {
    ExitStatus const status = process_.wait();
    ProcessEnd end = end_of(status);
    const RunProgress& at = *shared_.progress;
    end.at = {at.seed, at.event, at.time_ns, at.kind, at.target};
    end.status = status;
    return end;
}

std::optional<ProcessEnd> WatchedProcess::run_watchdog() {
    std::int64_t const now_ns = wall_clock_ns();
    if (now_ns < next_check_ns_) {
        return std::nullopt;
    }
    next_check_ns_ = now_ns + second_ns / 20;
    bool const hangs = is_stuck();
    if (!hangs && !is_timed_out()) {
        return std::nullopt;
    }
    process_.kill();
    Hang const at = wait().at;
    return ProcessEnd{.kind = ProcessEnd::Kind::hang,
                      .text = hangs ? at.text()
                                    : fmt::format("the seed took more than {} s and was stopped",
                                                  shared_.progress->timeout_ns / second_ns),
                      .cause = "hang.wall_limit",
                      .at = at,
                      .status = process_.wait(),
                      .is_timed_out = !hangs};
}

bool WatchedProcess::is_stuck() {
    // Read the child's CPU clock before its progress here, and after its progress below. If the
    // watchdog is delayed between the two reads, the event seems shorter than it is, never longer.
    std::int64_t const used_ns = cpu_ns_of(process_.pid());
    const RunProgress& progress = *shared_.progress;
    std::uint64_t const steps = progress.steps;
    if (std::exchange(steps_, steps) != steps || !progress.is_in_event ||
        used_ns < progress.cpu_deadline_ns) {
        stuck_since_ns_ = -1;
    } else if (stuck_since_ns_ < 0) {
        stuck_since_ns_ = cpu_ns_of(process_.pid());
    }
    return stuck_since_ns_ >= 0 && used_ns - stuck_since_ns_ >= second_ns;
}

bool WatchedProcess::is_timed_out() {
    constexpr std::int64_t cpu_slack_ns = 3 * second_ns;
    constexpr std::int64_t blocked_factor = 5;
    std::int64_t const timeout_ns = shared_.progress->timeout_ns;
    std::int64_t const from_ns = shared_.progress->timeout_from_ns;
    if (timeout_ns == 0 || wall_clock_ns() < from_ns) {
        return false;
    }
    // If the child has a running child of its own, measure that grandchild: waiting for it must not
    // count as being blocked.
    int const pid = live_child_of(process_.pid()).value_or(process_.pid());
    if (std::exchange(timeout_from_ns_, from_ns) != from_ns || pid != clock_.pid()) {
        clock_ = ProcessClock{pid};
    }
    ProcessClock::Reading const used = clock_.read();
    return used.cpu_ns - cpu_slack_ns > timeout_ns || used.blocked_ns / blocked_factor > timeout_ns;
}

}  // namespace brokersim
