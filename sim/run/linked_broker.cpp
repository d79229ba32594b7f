// Runs a World to its end.
#include "sim/run/linked_broker.h"

#include "sim/run/play.h"
#include "sim/run/verdict.h"
#include "sim/world/world.h"

namespace brokersim {
namespace {

RunResult play_broker(const Scenario& scenario, const RunConfig& config, const RunOptions& options,
                      Trace& trace) {
    Spilling const spilling{spill_file_for(options), options.spilling.bytes_min};
    World world{config, options.checks, trace,
                Intervention{options.branch, options.power_cut, options.disk_events, options.watch,
                             spilling}};
    if (trace.observer() != nullptr) {
        trace.observer()->on_history(world.recorder().history());
    }
    World::End const end = world.run();
    RunResult result;
    Ending const ending = world.report(end, result);
    conclude(scenario, options,
             {world, end, ending, world.violations(), world.recorder().history(),
              spilling.file != nullptr},
             result);
    return result;
}

}  // namespace

LinkedBroker linked_broker() {
    return {&play_broker, &broker_recorder};
}

}  // namespace brokersim
