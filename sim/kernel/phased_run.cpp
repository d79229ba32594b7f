// Changes the phases, and routes the events of faults and workload.
#include "sim/kernel/phased_run.h"

#include "sim/observer.h"

#include <array>

namespace brokersim {

PhasedRun::PhasedRun(const RunConfig& drawn, std::uint32_t clients, Trace& to)
    : config{drawn},
      trace{to},
      scheduler{config.seed},
      network{config.seed,    config.brokers,        clients,
              config.latency, config.client_latency, scheduler},
      faults{config, scheduler, trace},
      workload{context()} {
    network.set_zones(config.zones, config.zone_latency);
    for (const NodeStart& start : config.starts) {
        scheduler.push(Time{} + start.at, Work{WorkKind::node_start, start.broker - 1, 0, 0});
    }
}

void PhasedRun::connect(const FaultReach& reach, const reports::History& history) {
    faults.connect(reach);
    if (!ConditionWatch::conditions_of(config).empty()) {
        workload.keep_messages();
        conditions = std::make_unique<ConditionWatch>(MeteredRun{context(), history, workload});
    }
}

void PhasedRun::enter(Phase next) {
    constexpr std::array names = {"start", "run", "heal", "drain", "done"};
    std::string_view const name = names.at(static_cast<std::size_t>(next));
    phase = next;
    trace.line([&] { return "-- " + std::string{name}; });
    if (trace.observer() != nullptr) {
        trace.observer()->on_phase(name);
    }
    if (next == Phase::run) {
        faults.begin();
        workload.begin();
    }
}

void PhasedRun::end_faults(const std::vector<bool>& behind) {
    faults.end(behind);
    network.lift_all();
}

void PhasedRun::play_script(const Work& work) {
    if (work.kind == WorkKind::fault_fire) {
        faults.on_fire(work.target);
    } else if (work.kind == WorkKind::fault_end) {
        faults.on_end(work.target);
    } else if (work.target == Workload::step_begins) {
        workload.start_step(work.payload);
    } else {
        workload.produce_next(work.payload);
    }
}

}  // namespace brokersim
