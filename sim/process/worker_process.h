// The driver's side of a worker: a child process and the two pipes to it.
#pragma once

#include "sim/process/process_clock.h"

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

namespace brokersim {

class WorkerProcess {
public:
    WorkerProcess() = default;
    WorkerProcess(const WorkerProcess&) = delete;
    WorkerProcess& operator=(const WorkerProcess&) = delete;
    ~WorkerProcess() { stop(); }

    /// other_world: with another locale, time zone and environment, none of which may change a
    /// result.
    enum class Environment : std::uint8_t { same, other_world };
    /// Returns false if the machine cannot start another process.
    bool start(const std::string& executable, std::uint64_t memory_mib, Environment environment);
    [[nodiscard]] bool running() const { return pid_ > 0; }
    [[nodiscard]] const std::string& executable() const { return executable_; }
    [[nodiscard]] int output() const { return from_; }
    [[nodiscard]] int pid() const { return pid_; }

    bool tell(const std::string& line);
    /// The complete lines that have arrived; call when output() is readable. closed: set at end of
    /// file.
    std::vector<std::string> lines(bool& closed);
    /// Kills the worker if it still runs; returns its wait status.
    int stop();
    /// Waits for a worker that is about to exit; returns its wait status.
    int wait();

private:
    void close_pipes();

    std::string executable_;
    int pid_ = -1;
    int to_ = -1;
    int from_ = -1;
    std::string partial_;
};

/// How long a worker has been running one seed; waiting for a processor does not count. Processor
/// time counts, but not its first seconds, in which a worker that is over its limit ends the run
/// itself, or tells in which event it hangs. The time in which the worker is blocked counts a
/// fifth, since it may wait for a file.
class SeedClock {
public:
    void start(const WorkerProcess& worker) { clock_.start(worker.pid()); }
    /// Call it several times a second.
    [[nodiscard]] std::int64_t elapsed_ns();

private:
    ProcessClock clock_;
};

/// Waits a moment for output of any of these workers; returns the indexes of those that have some.
std::vector<std::size_t> wait_for_output(const std::vector<const WorkerProcess*>& workers);

/// Why a worker exited that was not told to exit.
struct WorkerEnd {
    std::string trouble;  // a problem of the machine: the seed may run again; else empty
    std::string cause;    // "SIGSEGV" or "exit.3": a failure of the seed
    std::string text;     // the cause in words
};
/// status: as stop() and wait() return it.
WorkerEnd end_of(int status);

/// The source identity of that executable; empty if it exits or hangs without an answer.
std::string source_of(const std::string& executable);

}  // namespace brokersim
