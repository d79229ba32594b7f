// Adds up the runs of a scenario, and prints their counters and findings.
#include "sim/command/run_tally.h"

#include "files/installation.h"
#include "files/output.h"
#include "sim/harness/bundle.h"
#include "sim/harness/scenario_files.h"
#include "sim/run/diagnose.h"

#include <fmt/format.h>

namespace brokersim {
namespace {

/// Writes the bundle of a finding and returns its folder; on failure prints why and returns "".
std::string bundle_of(const RunCommand& command, const Scenario& scenario, const std::string& path,
                      const RunResult& result, bool& is_lost) {
    bool const repeats = result.verdict == RunVerdict::fail && !result.ended_by_watch;
    if (!repeats || command.net != Net::both) {
        return "";
    }
    std::expected<std::string, std::string> folder =
        write_bundle(command.out, BundleOf{scenario, path, result.seed});
    if (!folder) {
        say(fmt::format("brokersim: no bundle was written: {}\n", folder.error()));
        is_lost = true;
        return "";
    }
    return *folder;
}

/// The text of a finding. With --net, the only command suggested is `run`: the others lack that
/// option, and the run may differ without it.
std::string finding_text(const RunCommand& command, const RunResult& result,
                         const std::string& path, const std::string& bundle) {
    if (command.net == Net::both) {
        return closing_block(result, path, bundle);
    }
    return fmt::format(
        "{}to reproduce it:\n    {} run {} --net {}\n",
        result.verdict == RunVerdict::fail ? failure_text(result) : verdict_text(result),
        program_call(), typed_run(path, result.seed), command.net_word());
}

std::string kind_of(const reports::SeedResult& result) {
    return !result.signature.empty() ? result.signature
           : result.summary.empty()  ? result.verdict
                                     : result.verdict + ": " + result.summary;
}

}  // namespace

void Unexpected::add(const reports::SeedResult& result) {
    Kind& kind = kinds_[kind_of(result)];
    kind.first = kind.seeds == 0 ? result.seed : kind.first;
    ++kind.seeds;
    ++seeds_;
}

std::string Unexpected::text() const {
    if (seeds_ < 2) {
        return "";
    }
    constexpr std::size_t lines_max = 20;
    std::string text =
        fmt::format("{} seeds were not as expected; the first of each kind:\n", seeds_);
    std::size_t lines = 0;
    for (const auto& [name, kind] : kinds_) {
        if (++lines > lines_max) {
            return text + fmt::format("  and {} more kinds\n", kinds_.size() - lines_max);
        }
        text += fmt::format("  {}  {:>5}  {}\n", seed_text(kind.first), kind.seeds, name);
    }
    return text;
}

SeedOutcome Tally::condense(const RunResult& run) const {
    SeedOutcome outcome = outcome_of(loaded_.scenario, options_, run);
    outcome.json_line = command_.json ? seed_line(run, loaded_.scenario.hash) : "";
    if (command_.verbose) {
        outcome.report = report_text(run);
    } else if (is_single() && outcome.result.expected && !expects_violation() && shows_findings()) {
        outcome.report = verdict_text(run);  // print_findings() prints the other verdicts
    }
    return outcome;
}

bool Tally::add(const SeedOutcome& outcome, const std::function<RunResult()>& whole) {
    const Scenario& scenario = loaded_.scenario;
    const reports::SeedResult& result = outcome.result;
    if (command_.json) {
        print_json_line(outcome.json_line);
    }
    say(outcome.report);
    for (const auto& [kind, tally] : result.faults) {
        faults_[kind].add(tally);
    }
    reports::add_checks(checks_, result.checks);
    probes_.add(outcome.probes);
    reports::add_checks(system_probes_, outcome.system_probes);
    bool const expected = result.expected;
    if (!expected && !result.violated.empty()) {
        if (other_violations_.empty()) {
            first_unexpected_.clear();  // report this violation, not an earlier run without one
        }
        ++other_violations_[result.violated.front()];
    }
    if (expects_violation() && expected && first_found_.empty()) {
        bool const is_wanted = is_single() || (command_.names_folder() && shows_findings());
        first_found_ = finding_of(whole(), is_wanted ? Bundle::yes : Bundle::no);
    }
    if (!expected) {
        unexpected_.add(result);
    }
    if (!expected && first_unexpected_.empty()) {
        first_unexpected_ = finding_of(whole(), Bundle::yes);
    }
    found_ += expected ? 1U : 0U;
    ++done_;
    bool const enough =
        done_ >= seeds_.asked &&
        found_ >= (expects_violation() ? findings_needed(scenario.expect, done_) : 1);
    has_given_up_ = command_.until_fail && !expected && is_one_too_many(result);
    return !enough && !has_given_up_ && !is_output_lost();
}

std::string Tally::finding_of(RunResult run, Bundle bundle) {
    const auto& [path, scenario] = loaded_;
    if (!expects_violation() || shows_findings()) {
        add_needed_faults(scenario, options_, run);
    }
    return finding_text(
        command_, run, path,
        bundle == Bundle::yes ? bundle_of(command_, scenario, path, run, is_bundle_lost_) : "");
}

bool Tally::is_one_too_many(const reports::SeedResult& result) const {
    const ExpectSpec& expect = loaded_.scenario.expect;
    if (expect.kind == ExpectSpec::Kind::holds) {
        return result.verdict == name_of(RunVerdict::fail) ||
               reports::prove_too_little(unexpected_.seeds(),
                                         seeds_.is_endless ? done_ : seeds_.asked);
    }
    if (expect.kind == ExpectSpec::Kind::voids) {
        return true;
    }
    std::uint64_t const runs = seeds_.asked < expect.in_seeds_of ? seeds_.all.size() : seeds_.asked;
    return unexpected_.seeds() + findings_needed(expect, seeds_.asked) > runs;
}

void Tally::print_counters(const ScenarioOutcome& outcome) const {
    reports::CheckCounts const probes =
        loaded_.scenario.system == nullptr ? probe_counts(probes_) : system_probes_;
    if (command_.json) {
        const std::string& name = loaded_.scenario.name;
        print_json_line(fault_line(name, outcome.runs, faults_));
        print_json_line(check_line(name, outcome.runs, checks_));
        print_json_line(probe_line(name, outcome.runs, probes));
    } else if (!command_.counters) {
        for (const auto& [kind, sums] : faults_) {
            std::string const weak = reports::weakness_of(kind, sums);
            say(weak.empty() ? "" : weak + "\n");
        }
    } else {
        say(faults_.empty() ? "" : fault_table(faults_, outcome.runs));
        say(reports::check_table(checks_));
        say(reports::check_table(probes, "probes", "not reached"));
    }
}

void Tally::print_findings(const ScenarioOutcome& outcome) const {
    const Scenario& scenario = loaded_.scenario;
    if (outcome.code == ExitCode::ok) {
        if (!first_found_.empty() && shows_findings()) {
            say("found, as this scenario expects:\n" + first_found_);
        }
        return;
    }
    if (!expects_violation()) {
        say(first_unexpected_.empty() ? "" : unexpected_.text() + first_unexpected_);
        return;
    }
    if (outcome.code == ExitCode::inconclusive) {
        return;  // the summary names the probes that were missed
    }
    std::size_t const own_seeds = seeds_of(scenario, std::nullopt, std::nullopt).size();
    bool const is_cut_short = has_given_up_ && !seeds_.is_endless && outcome.runs < seeds_.asked;
    std::uint64_t const planned = is_cut_short ? seeds_.asked : outcome.runs;
    say(fmt::format("expected to find {} in {} of {} runs; found in {}{}\n",
                    scenario.plant.empty()
                        ? scenario.expect.violates
                        : fmt::format("{} ({})", scenario.plant, scenario.expect.violates),
                    findings_needed(scenario.expect, planned), planned, outcome.found,
                    is_cut_short ? fmt::format(" of the first {}", outcome.runs) : ""));
    if (outcome.found > 0) {
        say("`expect.in_seeds.at_least` sets that share; by default every seed must find it\n");
    } else if (outcome.runs < own_seeds) {
        say(fmt::format("its file asks for {} seeds\n", own_seeds));
    }
    for (const auto& [id, runs] : other_violations_) {
        say(
            fmt::format("{} of them violated {} first; `{} scenario doc {}` lists its "
                        "properties\n",
                        runs, id, program_call(), id));
    }
    if (!other_violations_.empty() && shows_findings()) {
        say("the first of these:\n" + first_unexpected_);
    } else if (!first_found_.empty() && shows_findings()) {
        say("the first run that found it:\n" + first_found_);
    }
}

}  // namespace brokersim
