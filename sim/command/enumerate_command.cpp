// `brokersim enumerate`: crashes a small log or cluster at every disk event, and prints the
// findings.
#include "files/escape.h"
#include "files/installation.h"
#include "sim/command/command_line.h"
#include "sim/engine/check_tripped.h"
#include "sim/enumerate/cluster_enumeration.h"
#include "sim/enumerate/log_enumeration.h"
#include "sim/findings/run_text.h"
#include "sim/process/run_program.h"
#include "sim/process/wall_clock.h"
#include "sim/selection/scenarios.h"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace brokersim {
namespace {

using Json = nlohmann::ordered_json;

struct EnumerateOptions {
    std::string scenario;  // a file or a library name
    std::uint64_t seed = 1;
    std::string state;  // empty: all states
    std::string nested = "shaped";
    bool cluster = false;
    bool json = false;
};

class Enumerate {
public:
    Enumerate(const EnumerateOptions& options, const Scenario& scenario, const std::string& path)
        : options_{options}, scenario_{scenario}, path_{path} {}

    ExitCode run() {
        RunTimer watch{options_.seed, scenario_.run.wall_limit.nanoseconds(),
                       RunTimer::AtLimit::keep_running};
        began_ns_ = cpu_ns();
        try {
            return options_.cluster ? run_cluster(watch) : run_log(watch);
        } catch (const CheckTripped& tripped) {
            say(fmt::format("{}:{}: CHECK failed in {}: {}; no crash was needed\n",
                            tripped.failure.file, tripped.failure.line, tripped.failure.function,
                            tripped.failure.condition));
            return judge(false);
        }
    }

    [[nodiscard]] ExitCode report_hang() const {
        report("enumerate_hang", Json::object(),
               {{"L5", 1, options_.state,
                 "the broker does not end a step, so the remaining states were not played; in a "
                 "debugger, Ctrl-C shows where it hangs"}});
        return options_.state.empty() ? judge(false) : ExitCode::finding;
    }

private:
    ExitCode run_log(RunWatch& watch) const {
        using enumeration::Nested;
        enumeration::LogPlan const plan =
            value_or_fail(enumeration::plan_log(draw_run(scenario_, options_.seed), &watch),
                          ExitCode::scenario, path_ + ": cannot enumerate");
        if (!options_.state.empty()) {
            return play_one<enumeration::LogState>(plan, "enumerate_state");
        }
        enumeration::LogReport const log =
            enumerate_log(plan, options_.nested == "none"  ? Nested::none
                                : options_.nested == "all" ? Nested::all
                                                           : Nested::shaped);
        std::int64_t const took_ns = cpu_ns() - began_ns_;
        say(fmt::format(
            "{}, seed {}: {} records in {} groups and {} segments; {} disk events\n"
            "  {} crash points, {} more inside recoveries; up to {} unsynced sectors\n"
            "  {} states visited, {} of them nested; {} distinct disks recovered, {} recoveries; "
            "hash {:016x}\n"
            "  {} ms: {} states/s, {} distinct disks/s on one core\n",
            scenario_.name, seed_text(options_.seed), plan.records, plan.groups, plan.segments,
            plan.events, log.crash_points, log.nested_crash_points, log.most_units, log.visited,
            log.nested, log.distinct, log.recoveries, log.hash, took_ns / 1'000'000,
            rate(log.visited, took_ns), rate(log.distinct, took_ns)));
        if (log.sampled_crash_points > 0) {
            say(
                fmt::format("  {} crash points have more than {} unsynced sectors or {} unsynced "
                            "names: their subsets were sampled\n",
                            log.sampled_crash_points, CrashImages::all_sectors_max,
                            CrashImages::all_names_max));
        }
        report("enumerate",
               {{"records", plan.records},
                {"groups", plan.groups},
                {"segments", plan.segments},
                {"crash_points", log.crash_points},
                {"sampled_crash_points", log.sampled_crash_points},
                {"nested_crash_points", log.nested_crash_points},
                {"visited", log.visited},
                {"nested", log.nested},
                {"distinct", log.distinct},
                {"recoveries", log.recoveries},
                {"most_units", log.most_units},
                {"hash", fmt::format("{:016x}", log.hash)},
                {"cpu_ns", took_ns},
                {"states_per_second", rate(log.visited, took_ns)},
                {"distinct_per_second", rate(log.distinct, took_ns)}},
               log.findings);
        return judge(log.findings.empty());
    }

    ExitCode run_cluster(RunWatch& watch) const {
        enumeration::ClusterPlan const plan{scenario_, options_.seed, &watch, failure_sentence};
        if (!options_.state.empty()) {
            return play_one<enumeration::ClusterState>(plan, "enumerate_cluster_state");
        }
        enumeration::ClusterReport const cluster = value_or_fail(
            enumerate_cluster(plan), ExitCode::scenario, path_ + ": cannot enumerate");
        std::int64_t const took_ns = cpu_ns() - began_ns_;
        say(fmt::format(
            "{}, seed {}: {} records; {} instants of I/O, {} states\n"
            "  {} of them differ and were played, {} were inconclusive; hash {:016x}\n"
            "  {} ms: {} states/s, {} runs/s on one core\n",
            scenario_.name, seed_text(options_.seed), cluster.records, cluster.instants,
            cluster.states, cluster.played, cluster.undecided, cluster.hash, took_ns / 1'000'000,
            rate(cluster.states, took_ns), rate(cluster.played, took_ns)));
        if (cluster.written < cluster.records) {
            say(
                fmt::format("  only {} records were written by the end of the run phase, where the "
                            "instants end; the scenario's faults are not played\n",
                            cluster.written));
        }
        say(cluster.undecided > 0 ? fmt::format("  {}\n", cluster.first_undecided) : "");
        report("enumerate_cluster",
               {{"records", cluster.records},
                {"written", cluster.written},
                {"instants", cluster.instants},
                {"states", cluster.states},
                {"played", cluster.played},
                {"undecided", cluster.undecided},
                {"hash", fmt::format("{:016x}", cluster.hash)},
                {"cpu_ns", took_ns},
                {"states_per_second", rate(cluster.states, took_ns)},
                {"played_per_second", rate(cluster.played, took_ns)}},
               cluster.findings);
        bool const is_clean = cluster.findings.empty();
        bool const proves_too_little = (cluster.written == 0 && is_clean) ||
                                       reports::prove_too_little(cluster.undecided, cluster.played);
        ExitCode const code = judge(is_clean);
        return code == ExitCode::ok && proves_too_little ? ExitCode::inconclusive : code;
    }

    template <class State, class Plan>
    ExitCode play_one(const Plan& plan, std::string_view type) const {
        std::optional<State> const state = State::parse(options_.state);
        std::optional<enumeration::Played> played = state ? play(plan, *state) : std::nullopt;
        if (!played) {
            fail_with(ExitCode::usage, "--state: \"{}\" is not a state of {}", options_.state,
                      state              ? "this scenario and seed"
                      : options_.cluster ? "a cluster"
                                         : "a log");
        }
        played->story.push_back(played->text.empty() ? "nothing is wrong with it"
                                : played->text.starts_with(played->code)
                                    ? played->text
                                    : played->code + ": " + played->text);
        if (options_.json) {
            print_json_line(Json{
                {"v", 1},
                {"type", type},
                {"seed", seed_text(options_.seed)},
                {"state", options_.state},
                {"finding", played->code},
                {"text", played->text},
                {"story",
                 played->story}}.dump());
        } else {
            say(fmt::format("{}\n", fmt::join(played->story, "\n")));
        }
        return played->text.empty()   ? ExitCode::ok
               : played->code.empty() ? ExitCode::inconclusive
                                      : ExitCode::finding;
    }

    /// Prints the findings, each with the command that plays its state, and the JSON line.
    void report(std::string_view type, const Json& figures,
                const std::vector<enumeration::Finding>& findings) const {
        Json line = {{"v", 1},
                     {"type", type},
                     {"scenario", scenario_.name},
                     {"seed", seed_text(options_.seed)}};
        line.update(figures);
        line["findings"] = Json::array();
        for (const enumeration::Finding& finding : findings) {
            std::string const command =
                fmt::format("{} enumerate {}{} --seed {}{}{}", program_call(), shell_quoted(path_),
                            options_.cluster ? " --cluster" : "", seed_text(options_.seed),
                            finding.state.empty() ? "" : " --state ", finding.state);
            say(fmt::format("{} in {} of the states: {}\n    {}\n", finding.code, finding.states,
                            finding.text, command));
            line["findings"].push_back({{"code", finding.code},
                                        {"states", finding.states},
                                        {"state", finding.state},
                                        {"text", finding.text},
                                        {"command", command}});
        }
        if (options_.json) {
            print_json_line(line.dump());
        }
    }

    /// A scenario that plants a bug must give a finding, and any other must give none.
    [[nodiscard]] ExitCode judge(bool is_clean) const {
        bool const expects_finding = !scenario_.plant.empty();
        if (is_clean && expects_finding) {
            say(fmt::format("{} plants {}, but no state shows it\n", scenario_.name,
                            scenario_.plant));
        }
        return is_clean == expects_finding ? ExitCode::finding : ExitCode::ok;
    }

    static std::uint64_t rate(std::uint64_t count, std::int64_t took_ns) {
        auto const ms = static_cast<std::uint64_t>(took_ns / 1'000'000);
        return ms == 0 ? 0 : count * 1'000 / ms;
    }

    const EnumerateOptions& options_;
    const Scenario& scenario_;
    const std::string& path_;
    std::int64_t began_ns_ = 0;
};

void say_ignored(const EnumerateOptions& options, const Scenario& scenario) {
    RunConfig const config = draw_run(scenario, options.seed);
    for (auto const& [is_given, key] :
         {std::pair{!config.plan.empty(), "faults"},
          std::pair{!options.cluster && config.disks.front().capacity != 0,
                    "cluster.disk.capacity"},
          std::pair{scenario.plant.empty() && scenario.expect.kind != ExpectSpec::Kind::holds,
                    "expect"}}) {
        if (is_given) {
            say(fmt::format("{}: enumerate ignores \"{}\"\n", scenario.name, key));
        }
    }
}

ExitCode enumerate_command(const EnumerateOptions& options,
                           const std::vector<std::string>& arguments) {
    std::string const path = scenario_file(options.scenario);
    Scenario const scenario = require_scenario(path, options.json);
    if (scenario.system != nullptr) {
        fail_with(ExitCode::scenario,
                  "{} names a system, but enumerate can read only the files of the broker", path);
    }
    tell_first_child(path);
    hand_over(scenario, arguments);
    say_ignored(options, scenario);
    Enumerate enumerate{options, scenario, path};
    return supervise([&] { return enumerate.run(); },
                     [&](const ProcessEnd&) { return enumerate.report_hang(); });
}

}  // namespace

void add_enumerate_command(CommandLine& line) {
    static EnumerateOptions options;
    CLI::App& app =
        line.add("enumerate", "crash a small log or cluster at every disk event, and recover it",
                 [&] { return enumerate_command(options, line.arguments); });
    app.add_option("scenario", options.scenario, "scenario file, or a name from the library")
        ->required();
    add_seed(app, options.seed, "seed of the workload, latencies and random subsets (default: 1)");
    app.add_option("--state", options.state, "play only this state and describe it step by step");
    app.add_option("--nested", options.nested,
                   "which recoveries of a log are crashed too: none, all, or shaped (default: "
                   "images in which the surviving sectors follow a simple pattern); no effect with "
                   "--cluster or --state")
        ->check(CLI::IsMember({"none", "shaped", "all"}));
    app.add_flag("--cluster", options.cluster,
                 "all brokers lose power at once, each disk in one of four ways: keep, drop, "
                 "min and max torn");
    app.add_flag("--json", options.json, "one JSON object on stdout");
}

}  // namespace brokersim
