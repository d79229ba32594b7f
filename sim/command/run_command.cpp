// `brokersim run`: plays scenarios over their seeds, and reports the first finding of each.
#include "files/installation.h"
#include "files/output.h"
#include "files/write_file.h"
#include "reports/finding.h"
#include "reports/results/results.h"
#include "scenarios/src/format/properties.h"
#include "sim/command/command_line.h"
#include "sim/findings/bundle.h"
#include "sim/findings/run_text.h"
#include "sim/planted/mutant.h"
#include "sim/planted/mutant_build.h"
#include "sim/process/stop_signal.h"
#include "sim/runner/protocol.h"
#include "sim/selection/expectations.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <ranges>
#include <span>
#include <string>
#include <utility>
#include <vector>

namespace brokersim {
namespace {

struct RunCommand {
    Selection selection;
    RunnerOptions runner{.jobs = 1};
    std::optional<std::uint64_t> seed;
    std::optional<std::uint64_t> seeds;
    bool until_fail = false;
    bool dry_run = false;
    bool verbose = false;
    bool quiet = false;
    bool counters = false;
    std::string net = "both";
    std::string history_path;
    std::string out = usual_bundles;
    bool is_alone = false;  // it selects one scenario, so the output has room for details
};

struct Seeds {
    std::vector<std::uint64_t> all;
    /// How many seeds were requested. The rest of `all` runs only until the expected violation
    /// occurs.
    std::size_t asked = 0;
    bool is_endless = false;
    bool seeks_bug = false;  // of --plant or --patch, until one seed fails
};
/// The seeds to run for one scenario. With --until-fail and no --seeds they are practically
/// endless, unless the file expects a violation in only a share of its seeds. A scenario that
/// expects a violation gets at least as many seeds as its file sets.
Seeds seeds_for(const RunCommand& command, const Scenario& scenario) {
    constexpr std::uint64_t long_enough = 1'000'000;
    Seeds seeds;
    seeds.seeks_bug = command.until_fail && scenario.expect.violates == any_property &&
                      scenario.expect.in_seeds_at_least_ppb == 0;
    bool const expects_share = !seeds.seeks_bug && (scenario.expect.in_seeds_of > 0 ||
                                                    scenario.expect.in_seeds_at_least_ppb <
                                                        ExpectSpec{}.in_seeds_at_least_ppb);
    seeds.is_endless = command.until_fail && !command.seeds && command.is_alone && !expects_share;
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
/// Plays the seeds of one scenario, and prints what they have shown.
class ScenarioRun {
public:
    ScenarioRun(const RunCommand& command, const Scenario& scenario, SeedRequest request,
                Runner& runner)
        : command_{command}, scenario_{scenario}, request_{std::move(request)}, runner_{runner} {
        request_.net = command.net;
        request_.wanted = {.checks = prints_counts(seeds_.all.size()),
                           .details = prints_counts(seeds_.all.size()),
                           .json_line = command.selection.json,
                           .report = command.verbose,
                           .text = true,
                           .pass_text = is_single(),
                           .history = is_single() && !command.history_path.empty()};
    }

    ExitCode play(const StopSignal& stop) {
        runner_.in_order(
            scenario_.name, seeds_.all.size(),
            [&](std::uint64_t place) { return request_of(seeds_.all[place]); },
            [&](std::uint64_t place, SeedOutcome& outcome) {
                require_result(request_of(seeds_.all[place]), outcome);
                return add(outcome);
            });
        ScenarioVerdict verdict = judge_seeds(scenario_, sums_, request_.options());
        if (is_nondeterministic_) {
            verdict.code = ExitCode::nondeterminism;
        } else if (has_given_up_ && expects_violation()) {
            verdict.code = ExitCode::finding;
        }
        print_counters();
        say(summary_line(verdict));
        for (const std::string& breach : verdict.broken_shares) {
            say("{}\n", breach);
        }
        ExitCode code = reporting_errors([&] { return write_history(); });
        say(has_lost_worker_ && sums_.seeds < seeds_.asked
                ? "a seed has ended its process, so the later ones did not run\n"
                : "");
        print_findings(verdict.code);
        code = is_bundle_lost_ ? ExitCode::environment : code;
        if (stop.asked()) {
            say("stopped after {} of {} seeds\n", sums_.seeds, seeds_.all.size());
            return worse(sums_.failed > 0 ? verdict.code : ExitCode::ok, stop.exit_code());
        }
        return worse(verdict.code, code);
    }

private:
    /// The seeds with one signature, or with one reason not to pass.
    struct Kind {
        std::uint64_t first = 0;
        std::uint64_t seeds = 0;
    };

    [[nodiscard]] bool is_single() const { return seeds_.all.size() == 1; }
    [[nodiscard]] bool expects_violation() const {
        return scenario_.expect.kind == ExpectSpec::Kind::violates;
    }
    [[nodiscard]] bool shows_findings() const {
        return !command_.selection.json && !command_.quiet &&
               (command_.is_alone || scenario_.plant.empty());
    }
    /// With fewer seeds, the list of faults that rarely take effect would be noise.
    [[nodiscard]] bool has_table(std::uint64_t seeds) const {
        return command_.is_alone && !command_.quiet && seeds >= 50;
    }
    [[nodiscard]] bool prints_counts(std::uint64_t seeds) const {
        return command_.counters || (command_.selection.json && has_table(seeds));
    }
    [[nodiscard]] SeedRequest request_of(std::uint64_t seed) const {
        SeedRequest request = request_;
        request.seed = seed;
        return request;
    }

    /// Returns whether the scenario needs another seed.
    bool add(SeedOutcome& outcome) {
        const reports::SeedResult& result = outcome.result;
        if (command_.selection.json) {
            print_json_line(outcome.json_line);
        }
        bool const tells_verdict =
            is_single() && result.expected && !expects_violation() && shows_findings();
        say(tells_verdict && !command_.verbose ? outcome.text : outcome.report);
        sums_.add(result);
        reports::add_checks(probes_, outcome.details.probes);
        beyond_budget_ += outcome.is_beyond_budget ? 1U : 0U;
        unavailable_ += outcome.is_unavailable ? 1U : 0U;
        is_nondeterministic_ |= std::ranges::contains(result.violated, nondeterminism);
        has_lost_worker_ = outcome.end.has_value();
        history_ = std::exchange(outcome.history, {});
        if (!result.expected) {
            std::string const reason =
                result.verdict + (result.summary.empty() ? "" : ": " + result.summary);
            ++kinds_
                  .try_emplace(result.signature.empty() ? reason : result.signature,
                               Kind{result.seed})
                  .first->second.seeds;
            // A violation tells more than an earlier run without one.
            if (!first_unexpected_ || (!result.violated.empty() && other_rules_.empty())) {
                first_unexpected_ = outcome;
            }
            if (!result.violated.empty()) {
                ++other_rules_[result.violated.front()];
            }
            has_given_up_ = command_.until_fail && is_one_too_many(result);
        } else if (expects_violation() && !first_found_) {
            first_found_ = outcome;
        }
        std::uint64_t const needed =
            expects_violation() ? findings_needed(scenario_.expect, sums_.seeds) : 1;
        bool const has_enough =
            (seeds_.seeks_bug || sums_.seeds >= seeds_.asked) && sums_.expected >= needed;
        return !has_enough && !has_given_up_ && !has_lost_worker_ && !is_output_lost();
    }

    /// Whether this unexpected run is one more than the scenario tolerates.
    [[nodiscard]] bool is_one_too_many(const reports::SeedResult& result) const {
        const ExpectSpec& expect = scenario_.expect;
        std::uint64_t const unexpected = sums_.seeds - sums_.expected;
        if (expect.kind == ExpectSpec::Kind::holds) {
            return result.verdict == "fail" ||
                   reports::prove_too_little(unexpected,
                                             seeds_.is_endless ? sums_.seeds : seeds_.asked);
        }
        std::uint64_t const runs =
            seeds_.asked < expect.in_seeds_of ? seeds_.all.size() : seeds_.asked;
        return !expects_violation() || unexpected + findings_needed(expect, seeds_.asked) > runs;
    }

    /// Without --counters, the text names only the kinds of fault that hardly ever took effect.
    void print_counters() const {
        if (command_.selection.json && prints_counts(sums_.seeds)) {
            print_json_line(fault_line(scenario_.name, sums_.seeds, sums_.faults));
            print_json_line(check_line(scenario_.name, sums_.seeds, sums_.checks));
            print_json_line(probe_line(scenario_.name, sums_.seeds, probes_));
        } else if (command_.counters) {
            say(sums_.faults.empty() ? "" : fault_table(sums_.faults, sums_.seeds));
            say(reports::check_table(sums_.checks));
            say(reports::check_table(probes_, "probes", "not reached"));
        } else if (has_table(sums_.seeds)) {
            for (const auto& [kind, sums] : sums_.faults) {
                std::string const weak = reports::weakness_of(kind, sums);
                say(weak.empty() ? "" : weak + "\n");
            }
        }
    }

    [[nodiscard]] std::string summary_line(const ScenarioVerdict& verdict) const {
        std::string text =
            fmt::format("{:<44} {:>6} runs  {:>6} pass", scenario_.name, sums_.seeds, sums_.passed);
        auto const count = [&](std::uint64_t number, const std::string& words) {
            text += number == 0 ? "" : "  " + fmt::format(fmt::runtime(words), number);
        };
        count(sums_.failed, "{} fail");
        count(sums_.voided, "{} void");
        count(sums_.inconclusive, "{} inconclusive");
        count(beyond_budget_, "BUDGET_EXCEEDED in {}");
        count(unavailable_, "unavailable after damage in {}");
        if (scenario_.expect.kind != ExpectSpec::Kind::holds) {
            text += fmt::format("  found as expected in {}", sums_.expected);
        }
        for (const std::string& name : verdict.missed) {
            text += "  never reached: " + name;
        }
        text += verdict.has_only_idle_faults ? "  no fault took effect" : "";
        count(sums_.lost_legally, "{} lost legally");
        count(sums_.excused, "its settings excuse what `holds` names in {}");
        count(sums_.never_sent, fmt::format("no time to send {{}} of {} messages", sums_.asked));
        auto const pinned = static_cast<std::uint64_t>(std::ranges::count_if(
            std::span{seeds_.all}.first(sums_.seeds), [&](std::uint64_t seed) {
                return !command_.seed &&
                       std::ranges::contains(scenario_.regressions, seed, &Regression::seed);
            }));
        count(pinned < sums_.seeds ? pinned : 0, "{} of them pinned seeds");
        text += request_.options().judge ? fmt::format("  {} acked", sums_.acked)
                                         : "";  // only it counts acks
        return fmt::format("{}  {} ms  {}\n", text, sums_.wall_ns / 1'000'000,
                           verdict.code == ExitCode::ok ? "ok" : "NOT AS EXPECTED");
    }

    /// Writes the history of the last run that has ended; of several seeds, by playing it again.
    ExitCode write_history() {
        if (command_.history_path.empty() || sums_.seeds == 0) {
            return ExitCode::ok;
        }
        if (has_lost_worker_) {
            warn("--history: a run that hangs or crashes leaves none");
            return ExitCode::ok;
        }
        if (!is_single()) {
            SeedRequest request = request_of(seeds_.all[sums_.seeds - 1]);
            request.wanted = {.history = true};
            SeedOutcome again = runner_.play(request);
            require_result(request, again);
            history_ = std::move(again.history);
        }
        require_written(write_file(command_.history_path, history_), command_.history_path);
        return ExitCode::ok;
    }

    /// The text of a finding. bundles: where to write its bundle; empty: nowhere.
    std::string report(const SeedOutcome& first, const std::string& bundles) {
        SeedOutcome const outcome = runner_.report(request_of(first.result.seed), first,
                                                   command_.net == "both" ? bundles : "");
        if (!outcome.bundle_error.empty()) {
            warn("no bundle was written: {}", outcome.bundle_error);
            is_bundle_lost_ = true;
        }
        return outcome.text;
    }

    /// The first seed of each kind; nothing for a single seed, whose own report follows.
    [[nodiscard]] std::string kinds_text() const {
        constexpr std::size_t lines_max = 20;
        std::uint64_t const unexpected = sums_.seeds - sums_.expected;
        std::string text =
            fmt::format("{} seeds were not as expected; the first of each kind:\n", unexpected);
        for (const auto& [name, kind] : kinds_ | std::views::take(lines_max)) {
            text += fmt::format("  {}  {:>5}  {}\n", seed_text(kind.first), kind.seeds, name);
        }
        text += kinds_.size() > lines_max
                    ? fmt::format("  and {} more kinds\n", kinds_.size() - lines_max)
                    : "";
        return unexpected < 2 ? "" : text;
    }

    /// Prints the first finding, or which expected finding did not occur.
    void print_findings(ExitCode code) {
        if (!expects_violation()) {
            say(code != ExitCode::ok && first_unexpected_
                    ? kinds_text() + report(*first_unexpected_, command_.out)
                    : "");
            return;
        }
        std::string found;
        if (first_found_ && (is_single() || shows_findings())) {
            found = report(*first_found_,
                           is_single() || command_.out != usual_bundles ? command_.out : "");
        }
        found = shows_findings() ? found : "";
        if (code == ExitCode::ok ||
            code == ExitCode::inconclusive) {  // the summary names missed probes
            say(found.empty() || code != ExitCode::ok
                    ? ""
                    : "found, as this scenario expects:\n" + found);
            return;
        }
        std::size_t const own_seeds = seeds_of(scenario_, std::nullopt, std::nullopt).size();
        bool const is_cut_short = has_given_up_ && !seeds_.is_endless && sums_.seeds < seeds_.asked;
        std::uint64_t const planned = is_cut_short ? seeds_.asked : sums_.seeds;
        const std::string& property = scenario_.expect.violates;
        say("expected to find {} in {} of {} runs; found in {}{}\n",
            scenario_.plant.empty() ? property : fmt::format("{} ({})", scenario_.plant, property),
            findings_needed(scenario_.expect, planned), planned, sums_.expected,
            is_cut_short ? fmt::format(" of the first {}", sums_.seeds) : "");
        if (sums_.expected > 0) {
            say("`expect.in_seeds.at_least` sets that share; by default every seed must find it\n");
        } else if (sums_.seeds < own_seeds) {
            say("its file asks for {} seeds\n", own_seeds);
        }
        for (const auto& [id, runs] : other_rules_) {
            say("{} of them violated {} first; `{} scenario doc {}` lists its properties\n", runs,
                id, program_call(), id);
        }
        if (!other_rules_.empty()) {
            std::string const other = report(*first_unexpected_, command_.out);
            say(shows_findings() ? "the first of these:\n" + other : "");
        } else if (!found.empty()) {
            say("the first run that found it:\n" + found);
        }
    }

    const RunCommand& command_;
    const Scenario& scenario_;
    SeedRequest request_;
    Runner& runner_;
    Seeds const seeds_ = seeds_for(command_, scenario_);
    reports::ChunkResult sums_;
    reports::CheckCounts probes_;
    std::uint64_t beyond_budget_ = 0;
    std::uint64_t unavailable_ = 0;
    std::map<std::string, Kind> kinds_;                 // of the unexpected seeds
    std::map<std::string, std::uint64_t> other_rules_;  // unexpected failures, by their first rule
    std::optional<SeedOutcome> first_unexpected_;
    std::optional<SeedOutcome> first_found_;
    std::string history_;
    bool is_nondeterministic_ = false;
    bool has_given_up_ = false;  // by --until-fail
    bool has_lost_worker_ = false;
    bool is_bundle_lost_ = false;
};

/// Prints how many seeds the scenario would play. Returns unsupported if its planted bug is not
/// built, and cannot be.
ExitCode show_seeds(const RunCommand& command, const LoadedScenario& loaded) {
    const Scenario& scenario = loaded.scenario;
    if (std::string const bug = mutant_name(scenario.plant);
        !bug.empty() && bug != planted_mutant() && !can_build_mutants() &&
        current_mutant(bug).empty()) {
        return ExitCode::unsupported;
    }
    Seeds const seeds = seeds_for(command, scenario);
    if (command.selection.json) {
        print_json_line(fmt::format(
            R"({{"v":1,"type":"planned","scenario":{},"seeds":{},"seeds_max":{},"path":{}}})",
            json_quoted(scenario.name), seeds.asked, seeds.all.size(), json_quoted(loaded.path)));
    } else {
        std::string const more =
            fmt::format("  (up to {} if these do not find the bug)", seeds.all.size());
        print_line(fmt::format("{:<44} {:>7} seeds  {}{}", scenario.name, seeds.asked, loaded.path,
                               seeds.all.size() == seeds.asked ? "" : more));
    }
    return ExitCode::ok;
}

ExitCode run_command(RunCommand& command) {
    // All files are read before the first run, so that a mistake in the last one shows at once.
    std::vector<LoadedScenario> scenarios;
    std::vector<std::string> bugs;
    for_each_selected(command.selection, [&](LoadedScenario one) {
        bugs.push_back(one.patch.empty() && !command.dry_run ? mutant_name(one.scenario.plant)
                                                             : "");
        scenarios.push_back(std::move(one));
    });
    if (command.seeds == 0U) {
        fail_with(ExitCode::nothing_ran, "zero seeds: nothing to run");
    }
    if (!command.history_path.empty()) {
        require_written(check_writable(command.history_path), command.history_path);
    }
    if (command.out != usual_bundles) {  // only a finding needs the usual one
        require_written(check_folder(command.out), command.out);
    }
    command.is_alone = scenarios.size() == 1;
    build_mutants(bugs);  // in one call, which is faster than one by one

    StopSignal const stop;
    Runner runner{command.runner, &stop};
    for (const LoadedScenario& one : scenarios) {
        runner.load(one.path);
    }
    auto const play = [&](const LoadedScenario& one) {
        std::optional<SeedRequest> request = request_for(one);
        return request ? ScenarioRun{command, one.scenario, *request, runner}.play(stop)
                       : ExitCode::unsupported;
    };
    ExitCode code = ExitCode::ok;
    std::vector<std::string> unexpected;
    std::size_t played = 0;
    std::size_t skipped = 0;
    for (const LoadedScenario& one : scenarios) {
        ExitCode const ended = command.dry_run ? show_seeds(command, one)
                                               : reporting_errors([&] { return play(one); });
        if (ended == ExitCode::unsupported) {
            ++skipped;
            continue;
        }
        ++played;
        if (ended != ExitCode::ok) {
            unexpected.push_back(
                fmt::format("  {}{}\n", one.path, stop.asked() ? " (stopped)" : ""));
        }
        code = worse(code, stop.asked() ? worse(ended, stop.exit_code()) : ended);
        if (stop.asked() || (command.until_fail && ended != ExitCode::ok)) {
            break;
        }
    }
    if (!command.is_alone && !command.dry_run) {
        say("{} scenarios, {} not as expected\n{}", played, unexpected.size(),
            fmt::join(unexpected, ""));
    }
    if (skipped > 0 && (!command.is_alone || command.dry_run)) {
        say("{} scenarios skipped: their planted bugs are not built here\n", skipped);
    }
    code = runner.dismiss() ? code : worse(code, ExitCode::internal);
    return played == 0 ? ExitCode::unsupported : code;
}

}  // namespace

void add_run_command(CommandLine& line) {
    static RunCommand run;
    CLI::App& command = line.add(
        "run", "run and judge scenarios; prints verdicts and how to reproduce a failure", [&] {
            // --seed without --seeds runs only that seed, whatever BROKERSIM_SEEDS says.
            if (line.is_given("--seed") && !line.is_given("--seeds")) {
                run.seeds.reset();
            }
            if ((run.quiet || run.selection.json) && run.runner.progress == "auto") {
                run.runner.progress = "none";
            }
            return run_command(run);
        });
    command.add_option("scenario", run.selection.names,
                       "files, folders or names (default: the library)");
    add_seed(command, run.seed,
             "the seed; with --seeds N, all N derive from it, and other values share none");
    add_count(command, "--seeds", run.seeds, 1'000'000'000,
              "number of seeds (default: the scenario's); pinned seeds count, and come first; a "
              "scenario whose planted bug they miss goes on to its own number");
    add_plant(command, run.selection);
    add_runner_options(command, run.runner, run.runner);
    add_tags(command, run.selection.tags);
    command.add_flag("--until-fail", run.until_fail,
                     "stop at the first seed after which the scenario is not as expected, or that "
                     "finds the bug of --plant or --patch; a single "
                     "scenario without --seeds runs until then");
    command.add_flag("--dry-run", run.dry_run, "only print what would run");
    command.add_flag("--json", run.selection.json, "one JSON object per line on stdout");
    command.add_flag("-v,--verbose", run.verbose, "the full report of every run");
    command.add_flag("--counters", run.counters,
                     "tables: how often each fault took effect, each check was made and each "
                     "probe was reached");
    command.add_flag("-q,--quiet", run.quiet,
                     "one line per scenario; details only where a result is not as expected");
    command
        .add_option(
            "--net", run.net,
            "which checks judge a run: invariants, the clients' history, or both (one alone "
            "shows that it finds a bug by itself)")
        ->check(CLI::IsMember({"both", "history", "invariants"}));
    command.add_option("--history", run.history_path,
                       "write the history of the last run to this file");
    add_folder(command, "--out", run.out,
               "folder for the bundle of the first finding (default: runs/last)");
    take_from_environment(command);
}

}  // namespace brokersim
