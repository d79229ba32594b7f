// `run`: runs scenarios over their seeds, and writes the bundle of the first finding.
#include "sim/command/run_command.h"

#include "files/output.h"
#include "files/varied_path.h"
#include "files/write_file.h"
#include "scenarios/src/format/library.h"
#include "scenarios/src/format/properties.h"
#include "scenarios/src/syntax/diagnostic.h"
#include "sim/command/run_tally.h"
#include "sim/command/seeds_ahead.h"
#include "sim/harness/run_text.h"
#include "sim/harness/scenario_files.h"
#include "sim/harness/scenario_runs.h"
#include "sim/planted/mutant.h"
#include "sim/planted/mutant_build.h"
#include "sim/process/run_program.h"
#include "sim/process/stop_signal.h"
#include "sim/process/wall_clock.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cstdio>
#include <filesystem>
#include <set>
#include <span>
#include <utility>

namespace brokersim {
namespace {

std::size_t pinned_among(const Scenario& scenario, std::span<const std::uint64_t> seeds) {
    std::set<std::uint64_t> pinned;
    for (const Regression& regression : scenario.regressions) {
        pinned.insert(regression.seed);
    }
    return static_cast<std::size_t>(
        std::ranges::count_if(seeds, [&](std::uint64_t seed) { return pinned.contains(seed); }));
}

/// pinned: how many of the runs played a pinned seed.
std::string summary_line(const Scenario& scenario, const ScenarioOutcome& outcome,
                         std::size_t pinned, Net net) {
    std::string text =
        fmt::format("{:<44} {:>6} runs  {:>6} pass", scenario.name, outcome.runs, outcome.passed);
    if (outcome.failed > 0) {
        text += fmt::format("  {} fail", outcome.failed);
    }
    if (outcome.voided > 0) {
        text += fmt::format("  {} void", outcome.voided);
    }
    if (outcome.inconclusive > 0) {
        text += fmt::format("  {} inconclusive", outcome.inconclusive);
    }
    if (outcome.beyond > 0) {
        text += fmt::format("  BUDGET_EXCEEDED in {}", outcome.beyond);
    }
    if (outcome.unavailable > 0) {
        text += fmt::format("  unavailable after damage in {}", outcome.unavailable);
    }
    if (scenario.expect.kind != ExpectSpec::Kind::holds) {
        text += fmt::format("  found as expected in {}", outcome.found);
    }
    for (const std::string& name : outcome.missed) {
        text += fmt::format("  never reached: {}", name);
    }
    if (outcome.has_only_idle_faults) {
        text += "  no fault took effect";
    }
    if (outcome.lost_legally > 0) {
        text += fmt::format("  {} lost legally", outcome.lost_legally);
    }
    if (outcome.excused > 0) {
        text += fmt::format("  its settings excuse what `holds` names in {}", outcome.excused);
    }
    if (outcome.never_sent > 0) {
        text +=
            fmt::format("  no time to send {} of {} messages", outcome.never_sent, outcome.asked);
    }
    if (pinned > 0 && outcome.runs > pinned) {
        text += fmt::format("  {} of them pinned seeds", pinned);
    }
    std::int64_t const ms = outcome.wall_ns / 1'000'000;
    text +=
        // Only the judge counts acks.
        net == Net::invariants ? "" : fmt::format("  {} acked", outcome.acked);
    text += fmt::format("  {} ms", ms);
    return text + (outcome.code == ExitCode::ok ? "  ok\n" : "  NOT AS EXPECTED\n");
}

/// With fewer seeds than this, the table of faults that rarely take effect would be noise.
constexpr std::size_t seeds_for_table = 50;

/// Whether a scenario is the only one that the command runs; the output then has room for tables.
enum class Alone : std::uint8_t { no, yes };

/// The seeds to run for one scenario. With --until-fail and no --seeds they are practically
/// endless, unless the file expects a violation in only a share of its seeds. A scenario that
/// expects a violation gets at least as many seeds as its file sets.
Seeds seeds_for(const RunCommand& command, const Scenario& scenario, Alone alone) {
    constexpr std::uint64_t long_enough = 1'000'000;
    bool const expects_share =
        scenario.expect.in_seeds_of > 0 ||
        scenario.expect.in_seeds_at_least_ppb < ExpectSpec{}.in_seeds_at_least_ppb;
    Seeds seeds;
    seeds.is_endless =
        command.until_fail && !command.seeds && alone == Alone::yes && !expects_share;
    seeds.all = seeds_of(scenario, command.seed, seeds.is_endless ? long_enough : command.seeds);
    if (seeds.is_endless && !command.seed) {
        const std::vector<std::uint64_t>& listed = scenario.run.seed_list;
        std::erase_if(seeds.all,
                      [&](std::uint64_t seed) { return std::ranges::count(listed, seed) > 0; });
        seeds.all.insert(seeds.all.begin(), listed.begin(), listed.end());
    }
    seeds.asked = seeds.all.size();
    if (command.seeds && !command.seed && scenario.expect.kind == ExpectSpec::Kind::violates &&
        scenario.expect.violates != any_property) {
        std::vector<std::uint64_t> own = seeds_of(scenario, std::nullopt, std::nullopt);
        if (own.size() > seeds.asked) {
            seeds.all = std::move(own);
        }
    }
    return seeds;
}

/// The command line for another executable, which runs only this one scenario.
std::vector<std::string> arguments_for(const RunCommand& command, const std::string& path) {
    std::vector<std::string> own = {"run", path, "--out", command.out, "--quiet"};
    if (command.json) {
        own.emplace_back("--json");
    }
    if (command.until_fail) {
        own.emplace_back("--until-fail");
    }
    if (command.verbose) {
        own.emplace_back("--verbose");
    }
    if (command.counters) {
        own.emplace_back("--counters");
    }
    if (command.net != Net::both) {
        own.insert(own.end(), {"--net", command.net_word()});
    }
    if (!command.history_path.empty()) {
        own.insert(own.end(), {"--history", command.history_path});
    }
    own.insert(own.end(), {"--jobs", std::to_string(command.jobs)});
    if (command.seed) {
        own.insert(own.end(), {"--seed", seed_text(*command.seed)});
    }
    if (command.seeds) {
        own.insert(own.end(), {"--seeds", std::to_string(*command.seeds)});
    }
    return own;
}

/// Prints the progress of a long scenario every ten seconds.
class Heartbeat {
public:
    explicit Heartbeat(bool quiet) : quiet_{quiet} {}
    void beat(const std::string& name, std::size_t done, std::size_t all) {
        constexpr std::int64_t every_ns = 10 * second_ns;
        std::int64_t const now = wall_clock_ns();
        if (quiet_ || now < next_ns_) {
            return;
        }
        next_ns_ = now + every_ns;
        say(fmt::format("{}: {} of {} seeds\n", name, done, all));
    }

private:
    bool quiet_;
    std::int64_t next_ns_ = wall_clock_ns() + 10 * second_ns;
};

RunOptions options_for(const RunCommand& command, const Seeds& seeds) {
    RunOptions options;
    options.full_report = command.verbose || seeds.all.size() == 1;
    options.checks.invariants = command.net != Net::history;
    options.judge = command.net != Net::invariants;
    return options;
}

ExitCode play_seeds(const RunCommand& command, const LoadedScenario& loaded, Alone alone,
                    const StopSignal& stop) {
    const Scenario& scenario = loaded.scenario;
    Seeds const seeds = seeds_for(command, scenario, alone);
    std::string history;
    RunOptions options = options_for(command, seeds);
    if (!command.history_path.empty()) {
        options.history_json = &history;
    }
    Tally tally{command, loaded, options, seeds};
    Heartbeat heartbeat{command.json || command.quiet};
    auto const play = [&](std::uint64_t seed) {
        return run_timed(scenario, seed, options, {.stop = &stop});
    };
    // The history of a run stays in the process that played it.
    SeedsAhead ahead{seeds.all, command.history_path.empty() ? command.jobs : 1,
                     [&](std::uint64_t seed) { return tally.condense(play(seed)); }, stop};
    std::optional<RunResult> here;  // the latest run, if this process has played it
    auto const next = [&](std::size_t place) -> std::optional<SeedOutcome> {
        heartbeat.beat(scenario.name, place, seeds.all.size());
        // Keep the previous seed's history in case this seed is interrupted: `check` cannot judge
        // an incomplete history.
        std::string finished = std::exchange(history, {});
        here.reset();
        std::optional<SeedOutcome> played = ahead.take(place);
        if (!played && !stop.asked()) {
            played = tally.condense(here.emplace(play(seeds.all[place])));
        }
        if (!stop.asked()) {
            return played;
        }
        if (!finished.empty()) {
            history = std::move(finished);
        }
        return std::nullopt;
    };
    ScenarioOutcome outcome =
        run_seeds(scenario, seeds.all, next, options, [&](const SeedOutcome& one) {
            return tally.add(one, [&] { return here ? std::move(*here) : play(one.result.seed); });
        });
    if (tally.has_missed_share()) {
        outcome.code = ExitCode::finding;
    }
    bool const enough = alone == Alone::yes && !command.quiet && outcome.runs >= seeds_for_table;
    if (enough || command.counters) {
        tally.print_counters(outcome);
    }
    say(summary_line(
        scenario, outcome,
        command.seed ? 0 : pinned_among(scenario, std::span{seeds.all}.first(outcome.runs)),
        command.net));
    if (!command.history_path.empty()) {
        if (auto const written = write_file(command.history_path, history); !written) {
            say(fmt::format("brokersim: cannot write {}: {}\n", command.history_path,
                            written.error()));
            return ExitCode::environment;
        }
    }
    tally.print_findings(outcome);
    if (stop.asked()) {
        say(fmt::format("stopped after {} of {} seeds\n", outcome.runs, seeds.all.size()));
        return worse(outcome.failed > 0 ? outcome.code : ExitCode::ok, stop.exit_code());
    }
    return tally.is_bundle_lost() ? worse(outcome.code, ExitCode::environment) : outcome.code;
}

ExitCode run_one(const RunCommand& command, const LoadedScenario& loaded,
                 const std::vector<std::string>& arguments, Alone alone) {
    if (std::optional<ExitCode> const handed = hand_over(loaded.scenario, arguments)) {
        return *handed;
    }
    auto const on_hang = [&](const Hang& hang) {
        RunCommand report = command;
        report.quiet = command.quiet || alone == Alone::no;
        ExitCode const code = report_hang(report, loaded.path, loaded.scenario, hang);
        say("the process could not leave that event: later seeds of this scenario did not run, and "
            "the summary counts no earlier seed\n");
        return code;
    };
    StopSignal const stop;
    ExitCode const code =
        supervise([&] { return play_seeds(command, loaded, alone, stop); }, on_hang);
    return stop.asked() ? worse(code, stop.exit_code()) : code;
}

/// Reads all selected scenarios before the first one runs, so that a mistake in the last file is
/// reported at once. Prints the reason if the result is not ok.
ExitCode load_all(const RunCommand& command, std::vector<LoadedScenario>& scenarios) {
    std::vector<std::string> wanted = command.scenarios;
    if (wanted.empty()) {
        wanted.push_back(library_folder());
    }
    ExitCode code = ExitCode::ok;
    for (const std::string& name : wanted) {
        FoundScenarios const found = find_scenario(name, library_roots());
        if (found.paths.empty()) {
            say(fmt::format("brokersim: {}\n",
                            found.error.empty() ? name + ": no scenario found" : found.error));
            return std::filesystem::is_directory(name) ? ExitCode::nothing_ran : ExitCode::scenario;
        }
        for (const std::string& file : found.paths) {
            for (const std::string& child : with_children(file)) {
                std::string const path = with_path_option(child, plant_mark, command.plant);
                std::optional<Scenario> scenario = load_scenario(path, command.json);
                if (!scenario) {
                    code = ExitCode::scenario;
                } else if (has_tags(*scenario, command.tags)) {
                    scenarios.push_back(LoadedScenario{path, std::move(*scenario)});
                }
            }
        }
    }
    if (code == ExitCode::ok && scenarios.empty()) {
        say(fmt::format("brokersim: no selected scenario has the tag {}\n",
                        fmt::join(command.tags, " and ")));
        return ExitCode::nothing_ran;
    }
    if (code == ExitCode::ok && command.seeds == std::uint64_t{0}) {
        say("brokersim: zero seeds: nothing to run\n");
        return ExitCode::nothing_ran;
    }
    return code;
}

/// Builds the planted bugs of all scenarios in one call, which is faster than one by one.
void build_planted(const std::vector<LoadedScenario>& scenarios) {
    std::vector<std::string> planted;
    for (const LoadedScenario& one : scenarios) {
        if (!one.scenario.plant.empty()) {
            planted.push_back(mutant_name(one.scenario.plant));
        }
    }
    build_mutants(std::move(planted));
}

/// Whether the results can be written where they are wanted, as far as that can be known before the
/// first run.
bool can_write(const RunCommand& command) {
    auto const is_usable = [](const std::string& path,
                              const std::expected<void, std::string>& usable) {
        if (!usable) {
            say(fmt::format("brokersim: cannot write {}: {}\n", path, usable.error()));
        }
        return usable.has_value();
    };
    // The default folder is not checked, because only a finding needs it.
    return (command.history_path.empty() ||
            is_usable(command.history_path, check_writable(command.history_path))) &&
           (!command.names_folder() || is_usable(command.out, check_folder(command.out)));
}

/// Whether a scenario plants a bug that is not built, and cannot be.
bool is_out_of_reach(const Scenario& scenario) {
    std::string const wanted = scenario.plant.empty() ? "" : mutant_name(scenario.plant);
    return !wanted.empty() && wanted != planted_mutant() && current_mutant(wanted).empty() &&
           !can_build_mutants();
}

void say_skipped(std::size_t skipped) {
    if (skipped > 0) {
        say(fmt::format("{} scenarios skipped: their planted bugs are not built here\n", skipped));
    }
}

/// Prints which scenarios would run, with how many seeds.
ExitCode show_runs(const RunCommand& command, const std::vector<LoadedScenario>& scenarios,
                   Alone alone) {
    std::size_t skipped = 0;
    for (const auto& [path, scenario] : scenarios) {
        if (is_out_of_reach(scenario)) {
            ++skipped;
            continue;
        }
        Seeds const seeds = seeds_for(command, scenario, alone);
        std::string const more =
            seeds.all.size() == seeds.asked
                ? ""
                : fmt::format("  (up to {} if these do not find the bug)", seeds.all.size());
        (command.json ? print_json_line : print_line)(
            command.json
                ? fmt::format(R"({{"v":1,"type":"planned","scenario":{},"seeds":{},"seeds_max":{},)"
                              R"("path":{}}})",
                              json_quoted(scenario.name), seeds.asked, seeds.all.size(),
                              json_quoted(path))
                : fmt::format("{:<44} {:>7} seeds  {}{}", scenario.name, seeds.asked, path, more));
    }
    say_skipped(skipped);
    return skipped == scenarios.size() ? ExitCode::unsupported : ExitCode::ok;
}

}  // namespace

std::optional<std::uint64_t> parse_seed(const std::string& text) {
    constexpr std::size_t commit_digits = 40;
    std::uint64_t value = 0;
    const char* begin = text.data();
    const char* end = begin + text.size();
    int base = 10;
    if (text.starts_with("0x") || text.starts_with("0X")) {
        begin += 2;
        base = 16;
    } else if (text.size() == commit_digits &&
               text.find_first_not_of("0123456789abcdefABCDEF") == std::string::npos) {
        end = begin + 16;
        base = 16;
    }
    auto const [at, error] = std::from_chars(begin, end, value, base);
    if (error != std::errc{} || at != end || begin == end) {
        return std::nullopt;
    }
    return value;
}

ExitCode report_hang(RunCommand command, const std::string& path, const Scenario& scenario,
                     const Hang& hang) {
    command.seed = hang.seed;
    command.seeds.reset();
    LoadedScenario const loaded{path, scenario};
    Seeds const seeds{{hang.seed}, 1};
    RunOptions const options = options_for(command, seeds);
    Tally tally{command, loaded, options, seeds};
    auto const whole = [&] { return hung_run(scenario, hang); };
    ScenarioOutcome const outcome = run_seeds(
        scenario, seeds.all, [&](std::size_t) { return tally.condense(whole()); }, options,
        [&](const SeedOutcome& one) { return tally.add(one, whole); });
    if (command.counters) {
        tally.print_counters(outcome);
    }
    say(summary_line(scenario, outcome, 0, command.net));
    if (!command.history_path.empty()) {
        say("brokersim: --history: a run that hangs leaves none\n");
    }
    tally.print_findings(outcome);
    return tally.is_bundle_lost() ? worse(outcome.code, ExitCode::environment) : outcome.code;
}

ExitCode run_command(const RunCommand& command, const std::vector<std::string>& arguments) {
    std::vector<LoadedScenario> scenarios;
    if (ExitCode const loaded = load_all(command, scenarios); loaded != ExitCode::ok) {
        return loaded;
    }
    if (!can_write(command)) {
        return ExitCode::environment;
    }
    Alone const alone = scenarios.size() == 1 ? Alone::yes : Alone::no;
    if (command.dry_run) {
        return show_runs(command, scenarios, alone);
    }
    build_planted(scenarios);
    ExitCode code = ExitCode::ok;
    std::vector<std::string> unexpected;
    std::size_t played = 0;
    std::size_t skipped = 0;
    for (const LoadedScenario& one : scenarios) {
        ExitCode const ended =
            run_one(command, one,
                    alone == Alone::yes ? arguments : arguments_for(command, one.path), alone);
        if (ended == ExitCode::unsupported && alone == Alone::no) {
            ++skipped;
            continue;
        }
        ++played;
        bool const stopped = ended == ExitCode::interrupted || ended == ExitCode::terminated;
        if (ended != ExitCode::ok) {
            unexpected.push_back(stopped ? one.path + " (stopped)" : one.path);
        }
        code = worse(code, ended);
        if (stopped || (command.until_fail && ended != ExitCode::ok)) {
            break;
        }
    }
    if (alone == Alone::no) {
        say(fmt::format("{} scenarios, {} not as expected\n", played, unexpected.size()));
        for (const std::string& path : unexpected) {
            say("  " + path + "\n");
        }
    }
    say_skipped(skipped);
    return skipped == scenarios.size() ? ExitCode::unsupported : code;
}

}  // namespace brokersim
