// WatchedProcess: a child that plays runs, and the parent's watchdog over it.
//
// A broker that loops within one step cannot be stopped from inside its process. So the child
// publishes its progress in shared memory (run_progress.h), and the parent kills it when
//  - a run is over its CPU limit and has then spent one more second in a single event, or
//  - the child has a timeout, and has computed for 3 s longer or been blocked five times as long.
// The 3 s let a run end itself at a limit that equals the timeout; a blocked child may be waiting
// for a file. Waiting for a processor never counts (process_clock.h).
#pragma once

#include "sim/process/process_clock.h"
#include "sim/process/run_progress.h"
#include "sim/process/subprocess.h"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <variant>
#include <vector>

namespace brokersim {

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
struct TimedOut {};
/// How a watched child ended: by itself, or killed by the watchdog after a hang or a timeout.
using ProcessEnd = std::variant<ExitStatus, Hang, TimedOut>;

class WatchedProcess {
public:
    /// The program must call attach_to_watchdog(); otherwise only its timeout is watched.
    WatchedProcess(Program program, const SubprocessOptions& options);
    WatchedProcess(const std::function<int()>& work, const SubprocessOptions& options);

    [[nodiscard]] Subprocess& process() { return process_; }
    /// Starts a timeout now, in place of any earlier one.
    void set_timeout(std::int64_t timeout_ns);

    [[nodiscard]] Hang last_event() const;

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
