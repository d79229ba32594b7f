// Workers: child processes that answer requests, and the jobs that keep them busy.
//
// A worker reads a request as one line and answers with one line, under the watchdog. A job is a
// coroutine that yields a call and resumes with its answer, or with the reason why the worker
// ended. So a job is a plain loop, and a worker that crashes or hangs costs only one answer.
#pragma once

#include "sim/engine/run_watch.h"
#include "sim/process/stop_signal.h"
#include "sim/process/watched_process.h"

#include <cstdint>
#include <expected>
#include <functional>
#include <generator>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace brokersim {

struct Call {
    std::string request;  // not empty
    /// Its command `worker` calls serve_requests(). Empty: the worker is a fork of this process, or
    /// this process itself under a debugger or if the machine refuses another.
    std::string executable = {};
    std::int64_t timeout_ns = 0;  // 0: only a run's own limit applies
    /// Asks for a worker that serves only this job, with another locale, time zone and size of the
    /// environment. None of these may change an answer.
    bool is_perturbed = false;
    std::expected<std::string, ProcessEnd> answer = {};
};

using Job = std::generator<Call&>;
using Serve = std::function<std::string(const std::string& request)>;

class Workers {
public:
    /// jobs: how many run at once. memory_mib: the address space of a worker; 0: no limit.
    /// serve: what a fork does.
    Workers(std::uint32_t jobs, std::uint64_t memory_mib, Serve serve)
        : slots_(jobs), memory_mib_{memory_mib}, serve_{std::move(serve)} {}

    /// Runs jobs until `next_job` has none and all have ended. Asks `goes_on` at least ten times a
    /// second, and drops the unfinished jobs if it returns false.
    void run(const std::function<std::optional<Job>()>& next_job,
             const std::function<bool()>& goes_on);

    /// Makes `count` calls, and gives them to `take` in order until that returns false. What `take`
    /// sees does not depend on the number of jobs.
    void in_order(std::uint64_t count, const std::function<Call(std::uint64_t number)>& call_at,
                  const std::function<bool(std::uint64_t number, Call& answered)>& take,
                  const std::function<bool()>& goes_on);

    /// Lets the workers exit, so that sanitizers and profilers write their reports. Returns whether
    /// all exited with 0. Without this call, the destructor kills them.
    bool dismiss();

private:
    struct Child {
        std::string executable;
        bool is_perturbed = false;
        std::unique_ptr<WatchedProcess> process;
    };
    struct Slot {
        std::optional<Job> job;
        std::optional<std::ranges::iterator_t<Job>> call;
        std::vector<Child> children;  // the last one has the call
    };

    /// Makes the right worker the last of the slot. Returns false if it cannot start.
    bool choose_worker(Slot& slot, const Call& call);
    /// Runs the slot's job until a worker has its call, or it ends.
    void send(Slot& slot);

    std::vector<Slot> slots_;
    std::uint64_t memory_mib_;
    Serve serve_;
};

/// The loop of a worker. It ends with its input, or at an empty line.
ExitCode serve_requests(const Serve& serve, std::uint64_t memory_mib);

/// Plays runs 0 to `count` - 1 on all processors, and returns their answers in order; after `stop`,
/// only the first ones. A run that crashes answers "CRASH". One that has used `limit_ns` of CPU
/// time and then stays within an event answers "L5". Trouble of the machine ends the command.
std::vector<std::string> run_isolated(
    std::uint64_t count, const std::function<std::string(std::uint64_t number, RunWatch&)>& run,
    std::int64_t limit_ns, const StopSignal& stop);

}  // namespace brokersim
