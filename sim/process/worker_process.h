// WorkerProcess: the parent's side of a `brokersim worker` (sim/campaign/worker.h).
#pragma once

#include "sim/process/watched_process.h"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace brokersim {

/// Why a worker ended in the middle of a request.
struct WorkerEnd {
    /// trouble: the machine is to blame, so the seed may run again. The others fail the seed.
    enum class Kind : std::uint8_t { trouble, crash, hang };

    Kind kind = Kind::trouble;
    std::string text;
    std::string cause;  // for the signature: "SIGSEGV", "exit.3", "hang.wall_limit", "memory"
    std::optional<Hang> hang;  // the event, if the worker hung within one

    /// The id of the rule that a crash or a hang violates.
    [[nodiscard]] const char* rule() const { return kind == Kind::hang ? "L5" : "CRASH"; }
};

struct WorkerOptions {
    /// perturbed: another locale, time zone and environment size, none of which may change a
    /// result.
    enum class Environment : std::uint8_t { same, perturbed };

    std::uint64_t memory_mib = 0;  // limit of address space; 0: none
    std::int64_t seed_timeout_ns = 0;
    Environment environment = Environment::same;
};

class WorkerProcess {
public:
    /// Sends one request line. Starts a worker first, unless one of this executable is running and
    /// the environment is the same. Returns false if the machine cannot start another process.
    bool ask(const std::string& executable, const WorkerOptions& options,
             const std::string& request);
    /// Kills the worker, if there is one.
    void stop() { child_.reset(); }

    struct News {
        std::vector<std::string> lines;
        /// Set if the worker has ended, after it wrote `lines`.
        std::optional<WorkerEnd> end;
    };
    /// Waits up to 0.1 s for output, then returns the news of each worker, in order. Each must have
    /// an unfinished request. Every line restarts the timeout of its worker.
    static std::vector<News> poll(const std::vector<WorkerProcess*>& workers);

private:
    std::unique_ptr<WatchedProcess> child_;
    std::string executable_;
    std::int64_t timeout_ns_ = 0;
};

/// The source id of that executable; empty if it exits or hangs without an answer.
std::string source_of(const std::string& executable);

}  // namespace brokersim
