// Options of `live`, which brokersim and brokersim-live share.
#include "sim/command/command_line.h"
#include "sim/live/live_command.h"

#include <cmath>

namespace brokersim {

void add_live_command(CommandLine& line, ExitCode (*run)(const CommandLine&, const LiveCommand&)) {
    static LiveCommand command;
    static std::vector<const CLI::Option*> of_cluster;
    CLI::App& live_app = line.add(
        "live", "play a scenario on real brokers with real clients, and judge it", [&line, run] {
            for (const CLI::Option* const option : of_cluster) {
                if (option->count() > 0 && !command.has_cluster()) {
                    throw CLI::RequiresError(option->get_name(), "--cluster");
                }
            }
            return run(line, command);
        });
    live_app.add_option("scenario", command.scenarios, "files, folders or names")->required();
    live_app
        .add_option("--rounds", command.rounds, "how often to play it, with other random choices")
        ->check(CLI::Range(std::int64_t{1}, std::int64_t{1'000'000}));
    live_app
        .add_option("-j,--jobs", command.jobs,
                    "rounds at a time (default: 1, and always with --cluster)")
        ->check(CLI::Range(1, 64));
    add_seed(live_app, command.seed, "from which the random choices of all rounds derive");
    live_app
        .add_option("--without", command.without,
                    "play without this: the word of something that machines cannot do; "
                    "`simulated` stands for all")
        ->delimiter(',');
    live_app.add_option_function<double>(
        "--stretch",
        [](double factor) {
            if (std::isnan(factor) || factor < 1 || factor > 1000) {
                throw CLI::ValidationError("--stretch", "takes a factor from 1 to 1000");
            }
            command.stretch = factor;
        },
        "multiply the times of the scenario by this factor, for brokers that notice a fault "
        "later than simulated ones (default: 1)");
    add_time(live_app, "--recovery-wait", command.recovery_wait_ns,
             "how long brokers may take to recover after the faults: 90s, 10m (default: a minute "
             "more than the producers' delivery timeout)");
    live_app.add_flag("--dry-run", command.dry_run, "only print what would be played");
    add_folder(live_app, "--out", command.out,
               "folder for histories, logs and timelines (default: runs/live)");
    live_app.add_flag("--keep", command.keep,
                      "keep them of every round, with the data of the brokers");
    live_app.add_flag("--json", command.json, "one JSON object per line on stdout");
    live_app.add_flag("-v,--verbose", command.verbose, "the full report of every round");
    live_app.add_flag("-q,--quiet", command.quiet, "one line per scenario");
    live_app.add_option("--against", command.against,
                        "SCENARIO[:SEEDS]: also simulate this, and name the probes that only "
                        "real brokers reached (default: 200 seeds)");
    live_app.add_option("--brokerd", command.brokerd,
                        "executable of the brokers (default: the brokerd of this build)");

    constexpr const char* group = "Brokers that already run";
    CLI::Option* const cluster = live_app
                                     .add_option("--cluster", command.cluster,
                                                 "HOST:PORT[,..] of any Kafka-compatible cluster")
                                     ->group(group);
    CLI::Option* const properties =
        live_app
            .add_option("-F,--properties", command.properties,
                        "the file that kcat -F takes, for TLS and SASL; its bootstrap.servers "
                        "are the default of --cluster")
            ->group(group);
    live_app
        .add_option(
            "--previous-brokerd", command.previous_brokerd,
            "executable of the brokers that the scenario starts in the version \"previous\"")
        ->check(CLI::ExistingFile)
        ->excludes(cluster, properties);
    of_cluster = {
        live_app
            .add_option("--topic", command.topic,
                        "an empty topic to write to (default: makes its own, and deletes them)")
            ->group(group),
        live_app.add_option("--rate", command.rate, "messages per second at most (default: 1000)")
            ->check(CLI::Range(std::int64_t{1}, std::int64_t{10'000'000}))
            ->group(group),
        live_app
            .add_option("--on", command.commands,
                        "ACTION=COMMAND: how to kill, stop, start, pause or resume a broker; "
                        "{node}, {host} and {port} stand for it")
            ->group(group)};
}

}  // namespace brokersim
