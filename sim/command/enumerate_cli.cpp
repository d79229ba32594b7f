// Options of `enumerate`.
#include "sim/command/command_line.h"
#include "sim/command/enumerate_command.h"

namespace brokersim {

void add_enumerate_command(CommandLine& line) {
    static EnumerateCommand command{.seed = 1};
    static std::string nested = "shaped";
    CLI::App& app = line.add(
        "enumerate", "crash a small log or cluster at every disk event, and recover it", [&] {
            command.nested = nested == "none"  ? enumeration::Nested::none
                             : nested == "all" ? enumeration::Nested::all
                                               : enumeration::Nested::shaped;
            return enumerate_command(command, line.arguments);
        });
    app.add_option("scenario", command.scenario, "scenario file, or a name from the library")
        ->required();
    add_seed(app, command.seed, "seed of the workload, latencies and random subsets (default: 1)");
    app.add_option("--state", command.state, "play only this state and describe it step by step");
    app.add_option(
           "--nested", nested,
           "which recoveries of a log are crashed too: none, all, or shaped (default: images "
           "in which the "
           "surviving sectors follow a simple pattern); no effect with --cluster or --state")
        ->check(CLI::IsMember({"none", "shaped", "all"}));
    app.add_flag("--cluster", command.cluster,
                 "all brokers lose power at once, each disk in one of four ways: keep, drop, "
                 "min and max torn");
    app.add_flag("--json", command.json, "one JSON object on stdout");
}

}  // namespace brokersim
