// RunProgress: how far the current run of a process has come, in memory that its parent can read.
#pragma once

#include "sim/engine/run_watch.h"
#include "sim/process/stop_signal.h"

#include <atomic>
#include <cstdint>

namespace brokersim {

/// The child writes it and the parent reads it; see watched_process.h.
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

}  // namespace brokersim
