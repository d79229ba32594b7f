// PhasedRun: the time, the network, the faults and the workload of one run, and its phases.
// Simulated and live runs share it.
//
// Phases: warm-up (nodes start, no faults) - run (workload and faults) - settle (faults are over,
// and the system must recover) - drain (every log is read to its end). The judge comes after.
#pragma once

#include "sim/kernel/condition_watch.h"
#include "sim/kernel/workload.h"

#include <functional>
#include <memory>
#include <string>

namespace brokersim {

/// How a run has ended.
struct Ending {
    /// The final read has reached the end of every partition whose standstill is not excused.
    bool drained = false;
    /// The run had no event left, or hit a limit after more events than a healthy run has.
    bool hung = false;
    /// No partition could make progress, because of damage that excuses the broker.
    bool all_excused = false;
    /// Rule B9 has found the batch of each acknowledgement without an offset in a log, so retention
    /// explains why no client has read it.
    bool has_traced_acks = false;
    /// False for brokers whose own settings, not the faults, may have starved the workload.
    bool faults_excuse = true;
    bool has_probes = true;  // the brokers have reported theirs
    /// Describes how the clients' own counts differ from the history; empty if they do not.
    std::function<std::string()> imbalance = {};
};

class PhasedRun {
public:
    PhasedRun(const PhasedRun&) = delete;
    PhasedRun& operator=(const PhasedRun&) = delete;
    virtual ~PhasedRun() = default;

    const RunConfig& config;
    Trace& trace;
    Phase phase = Phase::warm_up;
    Scheduler scheduler;
    VirtualNetwork network;  // a live run uses only its table of links
    FaultEngine faults;
    Workload workload;
    std::unique_ptr<ConditionWatch> conditions;  // nullptr: the run has none

protected:
    /// Schedules the start of each node. Both references must outlive the run.
    PhasedRun(const RunConfig& drawn, std::uint32_t clients, Trace& to);

    [[nodiscard]] RunContext context() {
        return {config, phase, trace, scheduler, network, faults};
    }
    /// Call before the first event.
    void connect(const FaultReach& reach, const reports::History& history);
    /// With Phase::run, the faults and the workload begin.
    void enter(Phase next);
    /// behind: as in FaultEngine::end().
    void end_faults(const std::vector<bool>& behind = {});
    /// Handles an event of a fault or of the workload.
    void play_script(const Work& work);
    /// Marks the faults of links that have just taken effect.
    void credit_links() {
        if (network.links().has_effective()) {
            for (std::uint32_t const element : network.links().take_effective()) {
                faults.mark_effective(element);
            }
        }
    }
};

}  // namespace brokersim
