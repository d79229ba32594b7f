// WatchedProcess: a child that plays runs, and the parent's watchdog over it.
//
// A broker that loops within one step cannot be stopped from inside its process. So the child
// publishes its progress in shared memory, and the parent kills it when
//  - a run is over its CPU limit and has then spent one more second in a single event, or
//  - the child has a timeout, and has computed for 3 s longer or been blocked five times as long.
// The 3 s let a run end itself at a limit that equals the timeout; a blocked child may be waiting
// for a file. Waiting for a processor never counts.
#pragma once

#include "sim/engine/run_watch.h"
#include "sim/process/stop_signal.h"
#include "sim/process/subprocess.h"

#include <atomic>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace brokersim {

/// The child writes it and the parent reads it.
struct RunProgress {
    std::atomic<std::uint64_t> seed = 0;
    /// The reading of the process's CPU clock at which the run has used up its limit.
    std::atomic<std::int64_t> cpu_deadline_ns = 0;
    /// Counts the events of all runs of the process, so that the parent sees progress even if two
    /// runs show the same event number.
    std::atomic<std::uint64_t> steps = 0;
    std::atomic<bool> is_in_event = false;
    std::atomic<std::uint64_t> event = 0;
    std::atomic<std::int64_t> time_ns = 0;  // the virtual time of the current event
    std::atomic<WorkKind> kind = WorkKind::phase;
    std::atomic<std::uint32_t> target = 0;

    /// From this wall-clock time on, the process may work for `timeout_ns`, in runs or outside
    /// them. 0: no timeout.
    std::atomic<std::int64_t> timeout_from_ns = 0;
    std::atomic<std::int64_t> timeout_ns = 0;
};

/// The progress of this process. No other process reads it before share_progress().
RunProgress& own_progress();
void share_progress(RunProgress& shared);

/// Publishes the events of a run in own_progress(), and enforces the run's limit of CPU time. A run
/// never blocks, so a busy machine does not make it reach the limit. Only one may exist at a time.
class RunTimer final : public RunWatch {
public:
    /// What happens when a run reaches its limit of CPU time. With keep_running the run continues,
    /// but from then on an event that does not end counts as a hang.
    enum class AtLimit : std::uint8_t { end_run, keep_running };
    /// stop: also ends the run, before its next event; may be nullptr.
    RunTimer(std::uint64_t seed, std::int64_t limit_ns, AtLimit at_limit,
             const StopSignal* stop = nullptr);
    ~RunTimer() override { progress_.is_in_event = false; }

    // RunWatch
    [[nodiscard]] bool ends_run() const override {
        return is_over_limit_ || (stop_ != nullptr && stop_->asked());
    }
    void on_event(std::uint64_t event, Time now, const Work& work) override;
    void on_end() override { progress_.is_in_event = false; }

private:
    void check_limit();

    RunProgress& progress_ = own_progress();
    const StopSignal* stop_;
    /// The earliest wall-clock time at which the run can reach its limit of CPU time.
    std::int64_t next_check_ns_;
    bool is_over_limit_ = false;
};

// ProcessClock: the time for which a process itself is to blame.
//
// A process that hangs either spins or is blocked, so the clock counts CPU time and sleep. A
// process that waits for a processor does neither: on a crowded or throttled machine it is slow,
// and its clock stands still.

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

/// The event in which a child hangs, or has died.
struct Hang {
    std::uint64_t seed = 0;
    std::uint64_t event = 0;
    std::int64_t time_ns = 0;  // the virtual time of the event
    WorkKind kind = WorkKind::phase;
    std::uint32_t target = 0;  // the event's Work::target, such as a host

    /// "event 12 does not end, at 0.250 s: timer of n2".
    [[nodiscard]] std::string text() const;
};

/// How a watched child has ended, and who is to blame if its work was not done by then.
struct ProcessEnd {
    /// trouble: the machine is to blame, so the work may be repeated. hang: the watchdog has killed
    /// the child.
    enum class Kind : std::uint8_t { trouble, crash, hang };
    Kind kind = Kind::trouble;
    std::string text;
    /// For a signature: "SIGSEGV", "exit.3", "hang.wall_limit". Of trouble: "memory", "refused" or
    /// "".
    std::string cause = {};
    Hang at = {};
    ExitStatus status = {};
    bool is_timed_out = false;  // the hang is no single event: the child has exceeded its timeout

    /// The id of the rule that a crash or a hang violates.
    [[nodiscard]] const char* rule() const { return kind == Kind::hang ? "L5" : "CRASH"; }
};

class WatchedProcess {
public:
    /// The program must call attach_to_watchdog(); otherwise only its timeout is watched.
    WatchedProcess(Program program, const SubprocessOptions& options);
    WatchedProcess(const std::function<int()>& work, const SubprocessOptions& options);

    [[nodiscard]] Subprocess& process() { return process_; }
    /// Starts a timeout now, in place of any earlier one.
    void set_timeout(std::int64_t timeout_ns);

    struct News {
        std::optional<std::string> line;  // the output since the last news, once it ends a line
        std::optional<ProcessEnd> end;    // only without a line
    };
    /// Waits up to 0.1 s for output of the children, then returns the news of each, in order.
    static std::vector<News> poll(const std::vector<WatchedProcess*>& children);
    /// For a child without an output pipe: how it ended, if it has. Call it several times a second.
    std::optional<ProcessEnd> check();

private:
    /// A RunProgress in shared memory.
    class Mapping {
    public:
        Mapping();
        Mapping(const Mapping&) = delete;
        Mapping& operator=(const Mapping&) = delete;
        ~Mapping();
        void close_descriptor();

        /// The file descriptor of the shared memory, which an executed program inherits. -1: it is
        /// closed or the memory is anonymous, so only a forked child can share the memory.
        int descriptor = -1;
        RunProgress* progress = nullptr;
    };

    /// Waits for the end of the child.
    ProcessEnd wait();
    std::optional<ProcessEnd> run_watchdog();
    bool is_stuck();
    bool is_timed_out();

    Mapping shared_;
    Subprocess process_;
    std::string partial_line_;
    std::int64_t next_check_ns_ = 0;
    std::uint64_t steps_ = 0;  // at the last check
    /// The child's CPU time when it was first seen stuck in an event; -1: it makes progress.
    std::int64_t stuck_since_ns_ = -1;
    std::int64_t timeout_from_ns_ = 0;  // identifies the timeout that clock_ measures
    ProcessClock clock_;
};

/// In a program that a WatchedProcess has started: shares own_progress() with the parent.
void attach_to_watchdog();

}  // namespace brokersim
