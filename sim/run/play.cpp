// Runs a world to its end, and collects what its verdict needs.
#include "sim/run/play.h"

#include "scenarios/src/format/systems.h"
#include "sim/clients/kafka_system.h"
#include "sim/kernel/simulation.h"
#include "sim/observer.h"
#include "sim/run/linked_broker.h"
#include "sim/run/run.h"
#include "sim/run/verdict.h"

#include <fmt/core.h>

#include <memory>

namespace brokersim {
namespace {

MakeSpillFile make_spill_file = nullptr;

RunResult play_system(const Scenario& scenario, const RunConfig& config, const RunOptions& options,
                      Trace& trace) {
    using End = Simulation::End;
    Simulation simulation{config, trace,
                          config.system->speaks_kafka ? kafka_system_clients : LogClients::kind,
                          options.branch, options.watch};
    End const end = simulation.run();
    RunResult result;
    result.system = config.system->name;
    result.stuck = simulation.standstill();
    for (const std::string& probe : config.system->probes) {
        result.system_probes.push_back({qualified(*config.system, probe)});
    }
    for (const auto& [name, reached] : simulation.reached()) {
        reports::add_checks(result.system_probes, {{name, reached.times}});
        result.notes_hit.push_back(name);
    }
    conclude(scenario, options,
             {simulation,
              end,
              {.drained = simulation.is_drained(), .hung = end == End::livelock},
              simulation.violations(),
              simulation.clients().history()},
             result);
    return result;
}

}  // namespace

void spill_runs_with(MakeSpillFile make) {
    make_spill_file = make;
}

std::shared_ptr<SpillFile> spill_file_for(const RunOptions& options) {
    return options.spilling.file || make_spill_file == nullptr ? options.spilling.file
                                                               : make_spill_file();
}

RunResult play(const Scenario& scenario, std::uint64_t seed, const RunOptions& options,
               RunObserver* observer) {
    RunConfig config = draw_run(scenario, seed);
    if (options.plan != nullptr) {
        config.plan = *options.plan;
    }
    if (options.surveys) {
        add_survey(config);
    }
    Trace trace{options.sink, observer};
    if (options.keep_states) {
        trace.keep_states(options.states_max);
    }
    RunResult result = config.system == nullptr
                           ? linked_broker().play(scenario, config, options, trace)
                           : play_system(scenario, config, options, trace);
    result.plan = std::move(config.plan);
    return result;
}

}  // namespace brokersim
