// Simulation: one run of a system (systems/system.h), from empty disks to a complete history.
//
// Phases: warm-up (nodes start, no faults) - run (workload and faults) - settle (faults are over,
// nodes start again, one must acknowledge a new message, and all voters must commit it) - drain
// (the log is read to its end). The judge comes after.
#pragma once

#include "reports/history/history.h"
#include "sim/engine/run_watch.h"
#include "sim/faults/fault_engine.h"
#include "sim/kernel/log_clients.h"
#include "sim/kernel/recovery_check.h"
#include "sim/kernel/reported_logs.h"
#include "sim/kernel/seed_switches.h"
#include "sim/kernel/system_admin.h"
#include "sim/kernel/system_nodes.h"
#include "sim/kernel/system_view.h"
#include "sim/kernel/workload.h"

#include <map>
#include <optional>
#include <string>

namespace brokersim {

class Simulation final : private EventHandler {
public:
    /// `config` must name a system, and outlive the run. watch: may be nullptr.
    Simulation(const RunConfig& config, Trace& trace, const Branch& branch = {},
               RunWatch* watch = nullptr);

    enum class End : std::uint8_t {
        complete,
        cut_off,  // by run.max_events
        by_watch,
        livelock,  // virtual time has stopped
    };
    /// Plays the run. Call it only once.
    End run();

    [[nodiscard]] const std::optional<Unrecovered>& standstill() const {
        return recovery_.standstill();
    }
    [[nodiscard]] const Violations& violations() const { return violations_; }
    [[nodiscard]] const FaultEngine& faults() const { return faults_; }
    [[nodiscard]] const Workload& workload() const { return workload_; }
    [[nodiscard]] const LogClients& clients() const { return clients_; }
    [[nodiscard]] const Scheduler& scheduler() const { return scheduler_; }
    [[nodiscard]] reports::History& history() { return history_; }
    /// The probes and events that have occurred, with the last time of each.
    [[nodiscard]] const std::map<std::string, Time, std::less<>>& reached() const {
        return reached_;
    }

private:
    std::optional<End> next_event();
    void handle(const Work& work) override;
    void on_phase_event(const Work& work);
    void tell(std::string_view event, std::uint32_t host, std::string_view of = {});
    void announce(std::string_view event, std::uint32_t node);
    void enter(Phase phase, std::string_view name);
    void heal();

    RunWatch* watch_;
    SeedSwitches switches_;
    Phase phase_ = Phase::warm_up;
    Scheduler scheduler_;
    VirtualNetwork network_;
    reports::History history_;
    Violations violations_;
    Values values_;
    ReportedLogs model_;
    SystemContext run_;
    SystemNodes nodes_;
    SystemView view_;
    SystemAdmin admin_{run_, nodes_};
    LogClients clients_;
    FaultEngine faults_;
    Workload workload_;
    RecoveryCheck recovery_{run_, clients_};

    std::map<std::string, Time, std::less<>> reached_;
    std::uint64_t instant_began_ = 0;  // the event at which virtual time last advanced
};

}  // namespace brokersim
