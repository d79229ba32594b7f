// Plays requests, and turns a RunResult into what a line can hold.

#include "sim/runner/worker.h"

#include "broker_core/base/probes.h"
#include "files/installation.h"
#include "reports/diagnosis/diagnosis.h"
#include "reports/diagnosis/headline.h"
#include "scenarios/src/format/run_config.h"
#include "sim/engine/check_tripped.h"
#include "sim/findings/bundle.h"
#include "sim/findings/run_text.h"
#include "sim/findings/subject.h"
#include "sim/planted/mutant.h"
#include "sim/process/wall_clock.h"
#include "sim/process/watched_process.h"
#include "sim/process/workers.h"
#include "sim/selection/expectations.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <stdexcept>
#include <vector>

namespace brokersim {
namespace {

/// Indexes of the entries of `sometimes` that the run reached.
std::vector<std::uint32_t> sometimes_reached(const Scenario& scenario, const RunResult& result) {
    std::vector<std::uint32_t> reached;
    for (std::uint32_t i = 0; i < scenario.expect.sometimes.size(); ++i) {
        const std::string& name = scenario.expect.sometimes[i];
        std::optional<broker::Probe> const probe = broker::probe_named(name);
        bool const noted = std::find(result.notes_hit.begin(), result.notes_hit.end(), name) !=
                           result.notes_hit.end();
        if (noted || (probe && result.probe(*probe) > 0)) {
            reached.push_back(i);
        }
    }
    return reached;
}
reports::SeedResult seed_result_of(const Scenario& scenario, const RunOptions& options,
                                   const RunResult& run) {
    reports::SeedResult seed;
    seed.scenario = scenario.name;
    seed.scenario_hash = fmt::format("{:016x}", scenario.hash);
    seed.mutant = mutant_name(scenario.plant);
    seed.seed = run.seed;
    seed.verdict = name_of(run.verdict);
    seed.expected = is_expected(scenario, options, run);
    seed.violated = run.violated;
    seed.symptoms = run.symptom_names();
    seed.resembles = run.resemblances();
    seed.signature = run.signature;
    seed.summary = run.verdict == RunVerdict::fail     ? failure_sentence(run)
                   : !run.void_reasons.empty()         ? run.void_reasons.front()
                   : !run.inconclusive_reasons.empty() ? run.inconclusive_reasons.front()
                                                       : "";
    seed.trace_hash = run.trace_hash;
    seed.events = run.events;
    seed.virtual_ns = run.virtual_ns;
    if (run.verdict == RunVerdict::fail) {
        seed.damage = run.judged ? reports::client_damage(run.judgement) : "";
        seed.mechanism = run.diagnosis.mechanism;
        // A violation that only the final checks found is dated at the end of the run.
        bool const at_once =
            !run.violations.empty() && run.violations.front().id == run.violated.front();
        seed.found_ns = at_once ? run.violations.front().time.nanoseconds() : run.virtual_ns;
        // Runs that measure a mutant skip the diagnosis, so build their signature from the
        // violation.
        if (at_once && seed.signature.empty()) {
            const Violation& first = run.violations.front();
            seed.signature = reports::unseen_signature(seed.mutant, first.id, first.detail);
        }
    }
    seed.wall_ns = run.wall_ns;
    seed.cpu_ns = run.cpu_ns;
    seed.acked = run.judgement.sums.acked;
    seed.asked = run.asked;
    seed.never_sent = run.never_sent;
    seed.lost_legally = run.judgement.count(reports::Code::lost_excused);
    seed.is_excused = run.is_excused;
    seed.lost = run.judgement.sums.lost;
    seed.duplicated = run.judgement.sums.extra_illegal;
    for (const FaultCount& count : run.fault_counts) {
        seed.faults[std::string{name_of(count.kind)}] = tally_of(count);
    }
    for (std::size_t i = 0; i < broker::probe_count; ++i) {
        if (run.probe(static_cast<broker::Probe>(i)) > 0) {
            seed.probes.push_back(static_cast<std::uint32_t>(i));
        }
    }

    seed.sometimes = sometimes_reached(scenario, run);
    for (const Measured& one : run.measured) {
        if (!one.is_binding() && !one.expectation.only_measures) {
            seed.shares.push_back(
                {.that = one.expectation.text(),
                 .at_least_ppb = one.expectation.in_seeds.parts_per_billion,
                 .seeds_min = std::min(scenario.run.seed_count, seeds_to_judge_reach),
                 .seeds = 1,
                 .held = one.outcome == Measured::Outcome::held ? 1U : 0U,
                 .missed_in = run.seed});
        }
    }
    return seed;
}
SeedOutcome::Details details_of(const RunResult& run) {
    broker::Probes probes;
    for (const NodeLife& life : run.lives) {
        probes.add(life.probes);
    }
    SeedOutcome::Details details{
        .probes = run.system.empty() ? probe_counts(probes) : run.system_probes,
        .notes = run.notes_hit,
        .unstarted_steps = run.unstarted_steps};
    for (const FaultLine& fault : run.faults) {
        details.faults.push_back(
            {fault.id, std::string{name_of(fault.kind)}, fault.scripted, fault.fate});
    }
    for (const Measured& one : run.measured) {
        const Expectation& of = one.expectation;
        details.values.push_back({of.only_measures ? of.condition.text : of.text(),
                                  !of.only_measures, one.unit, one.outcome, one.value});
    }
    return details;
}

/// The options that only `run` has, as words of a command line. Without them the run would differ.
std::string options_of_run(const SeedRequest& request) {
    return (request.net == "both" ? "" : " --net " + request.net) +
           (request.patch.empty() ? "" : " --patch " + shell_quoted(request.patch));
}

std::string verdict_with_commands(const SeedRequest& request, const RunResult& run,
                                  const std::string& bundle) {
    if (std::string const options = options_of_run(request); !options.empty() && bundle.empty()) {
        return fmt::format("{}to reproduce it:\n    {} run {}{}\n", failure_text(run),
                           program_call(), typed_run(request.path, run.seed), options);
    }
    return request.is_bundle
               ? closing_block(run, "", request.path)
               : closing_block(run, request.patch.empty() ? request.path : "", bundle);
}

}  // namespace

RunResult run_timed(const Scenario& scenario, std::uint64_t seed, RunOptions options,
                    std::int64_t cpu_limit_ns, const StopSignal* stop) {
    std::int64_t const began_ns = wall_clock_ns();
    std::int64_t const began_cpu_ns = cpu_ns();
    RunTimer timer{seed,
                   std::min(scenario.run.wall_limit.nanoseconds(),
                            cpu_limit_ns > 0 ? cpu_limit_ns : INT64_MAX),
                   RunTimer::AtLimit::end_run, stop};
    options.watch = &timer;
    try {
        RunResult result = run_once(scenario, seed, options);
        result.wall_ns = wall_clock_ns() - began_ns;
        result.cpu_ns = cpu_ns() - began_cpu_ns;
        if (result.ended_by_watch && result.verdict == RunVerdict::fail) {
            result.signature = reports::unseen_signature(planted_mutant(), result.violated.front(),
                                                         "hang.wall_limit");
        }
        return result;
    } catch (const CheckTripped& tripped) {  // in the simulator itself
        const broker::CheckFailure& failure = tripped.failure;
        throw std::runtime_error{fmt::format("{} with seed {:#x}: {}:{}: {} failed in {}",
                                             scenario.name, seed, failure.file, failure.line,
                                             failure.condition, failure.function)};
    }
}

RunResult lost_run(const Scenario& scenario, std::uint64_t seed, const ProcessEnd& end) {
    Violation violation;
    violation.id = end.rule();
    violation.event = end.at.event;
    violation.time = Time{} + Duration{end.at.time_ns};
    violation.text = end.text;
    return {
        .scenario = scenario.name,
        .seed = seed,
        .verdict = RunVerdict::fail,
        .violated = {end.rule()},
        .signature = reports::unseen_signature(mutant_name(scenario.plant), end.rule(), end.cause),
        .ended_by_watch = true,
        .events = end.at.event,
        .virtual_ns = end.at.time_ns,
        .violations = {violation},
        .origin_ns = draw_run(scenario, seed).warm_up.nanoseconds()};
}

SeedOutcome outcome_of(const SeedRequest& request, const Scenario& scenario, const RunResult& run,
                       const std::string& bundle) {
    const Wanted& wanted = request.wanted;
    SeedOutcome outcome{.result = seed_result_of(scenario, request.options(), run),
                        .is_beyond_budget = !run.excesses.empty(),
                        .is_unavailable = !run.excuses.empty()};
    outcome.result.checks = wanted.checks ? run.check_counts() : reports::CheckCounts{};
    outcome.details = wanted.details ? details_of(run) : SeedOutcome::Details{};
    outcome.json_line =
        wanted.json_line ? seed_line(run, scenario.hash, outcome.result.mutant) : "";
    outcome.report = wanted.report ? report_text(run) : "";
    if (run.verdict == RunVerdict::pass) {
        outcome.text = wanted.pass_text ? verdict_text(run) : "";
    } else if (wanted.text) {
        outcome.text = verdict_with_commands(request, run, bundle);
    }
    return outcome;
}

const Scenario& Worker::scenario_of(const SeedRequest& request) {
    if (request.is_bundle) {
        recorded_ = find_subject({request.path});
        return recorded_.scenario;
    }
    Scenario& scenario = load(request.path);
    if (!request.patch.empty()) {
        expect_patch(scenario, request.bug);
    } else if (mutant_name(scenario.plant) != request.bug) {
        scenario.plant = request.bug;
    }
    return scenario;
}

std::string Worker::serve(const std::string& line) {
    SeedRequest const request = decode_request(line);
    const Scenario& scenario = scenario_of(request);
    if (!request.bundles.empty() && request.net == "both") {
        std::string const path = request.shown_path.empty() ? request.path : request.shown_path;
        // No scenario can name a patch, so its bundle has the scenario without it.
        Scenario const recorded = request.patch.empty() ? scenario : without_bug(scenario);
        auto [folder, run] = write_bundle(
            request.bundles,
            {recorded, path, request.seed, nullptr, request.repro_only,
             request.patch.empty() ? "" : read_patch(request.patch, Origin::outside).diff,
             request.bug});
        run.wall_ns = request.wall_ns;
        SeedOutcome outcome = outcome_of(request, scenario, run, folder.value_or(""));
        outcome.bundle_error = folder.error_or("");
        return encode(outcome);
    }
    std::string history;
    RunOptions options = request.options();
    options.diagnose = request.diagnose;
    options.full_report = request.wanted.report || request.wanted.pass_text;
    options.find_needed_faults = request.explains;
    options.history_json = request.wanted.history ? &history : nullptr;
    options.plan = request.is_bundle ? recorded_.recorded_plan() : nullptr;
    RunResult run;
    auto const play = [&] {
        // A recorded run that had the time to end gets it again, however slow this machine is.
        run = request.is_bundle && !recorded_.is_unseen()
                  ? run_subject(recorded_, options)
                  : run_timed(scenario, request.seed, options, request.cpu_limit_ns);
    };
    std::vector<std::uint64_t> new_blocks;
    if (cover_) {
        new_blocks = cover_(play);
    } else {
        play();
    }
    SeedOutcome outcome = outcome_of(request, scenario, run);
    outcome.new_blocks = std::move(new_blocks);
    outcome.history = std::move(history);
    return encode(outcome);
}

}  // namespace brokersim
