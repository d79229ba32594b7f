// Runs a world to its end, and collects what its verdict needs.
#include "sim/run/play.h"

#include "reports/history/history_json.h"
#include "scenarios/src/format/systems.h"
#include "sim/clients/kafka_system.h"
#include "sim/kernel/simulation.h"
#include "sim/observer.h"
#include "sim/run/linked_broker.h"
#include "sim/run/run.h"
#include "sim/run/verdict.h"

#include <fmt/core.h>

#include <algorithm>
#include <iterator>
#include <memory>

namespace brokersim {
namespace {

MakeSpillFile make_spill_file = nullptr;

/// Copies the world's report into the result.
void collect_outcome(const RunOptions& options, RunOutcome outcome, RunResult& result) {
    result.trace_hash = outcome.ended_by_watch ? 0 : outcome.trace_hash;
    result.ended_by_watch = outcome.ended_by_watch;
    result.after_cut = std::move(outcome.after_cut);
    result.events = outcome.events;
    result.virtual_ns = outcome.ended_at.nanoseconds();
    result.stuck = std::move(outcome.stuck);
    if (!outcome.start_failure.empty()) {
        add_void(result, VoidReason::start_failed, outcome.start_failure);
    }
    result.excesses = std::move(outcome.excesses);
    std::copy_if(outcome.excuses.begin(), outcome.excuses.end(), std::back_inserter(result.excuses),
                 [](const std::string& excuse) { return !excuse.empty(); });
    result.asked = outcome.asked;
    result.never_sent = outcome.never_sent;
    result.unstarted_steps = outcome.unstarted_steps;
    result.retries = outcome.retries;
    result.progress_windows = outcome.progress_windows;
    result.metrics = outcome.metrics;
    result.lives = std::move(outcome.lives);
    if (options.full_report) {
        result.recoveries = std::move(outcome.recoveries);
        result.failed_starts = std::move(outcome.failed_starts);
    }
}

/// Lists the symptoms of the run. Call after decide(), while the world still exists.
void collect_symptoms(const Violations& violations, bool hung, RunResult& result) {
    if (!result.violations.empty()) {
        result.symptoms = violations.symptoms();
    }
    if (result.stuck || hung) {
        add_symptom(result.symptoms, "stuck", violations.examine());
    }
    // The code examined last. Findings are sorted, so each code is examined once, not per finding.
    std::string_view examined;
    for (const reports::Finding& finding : result.judgement.anomalies) {
        std::string_view const code = reports::code_name(finding.code);
        if (code != examined) {
            add_symptom(result.symptoms, code, violations.examine());
            examined = code;
        }
    }
    if (result.symptoms.empty() && !result.violated.empty()) {
        add_symptom(result.symptoms, result.violated.front(), {});
    }
}

}  // namespace

void spill_runs_with(MakeSpillFile make) {
    make_spill_file = make;
}

std::shared_ptr<SpillFile> spill_file_for(const RunOptions& options) {
    return options.spilling.file || make_spill_file == nullptr ? options.spilling.file
                                                               : make_spill_file();
}

RunResult result_of(const Scenario& scenario, const RunConfig& config, const RunOptions& options,
                    const Trace& trace, Played played) {
    std::uint64_t const seed = config.seed;
    RunResult result;
    result.scenario = scenario.name;
    result.seed = seed;
    result.system = config.system == nullptr ? "" : config.system->name;
    result.drawn = config.drawn_values;
    result.checkpoints = trace.checkpoints();
    result.states = trace.states();
    result.system_probes = std::move(played.system_probes);
    for (const auto& [name, times] : result.system_probes) {
        if (times > 0) {
            result.notes_hit.push_back(name);
        }
    }
    if (options.checks.invariants) {
        result.violations = played.violations.list();
        result.checks = played.violations.checks();
    }
    RunOutcome& outcome = played.outcome;
    reports::History& history = played.history;
    complete_header(scenario, seed, config, history);
    bool const balanced = judge_history(history, options, result);
    if (!played.is_spilled) {
        result.judgement.unpack();
    }
    if (options.history_json != nullptr) {
        *options.history_json = reports::history_text_within(history, options.history_bytes_max);
    }

    bool const drained = outcome.drained;
    bool const hung = outcome.hung;
    bool const cut_off = outcome.cut_off;
    std::size_t const partitions = outcome.partitions;
    std::string unstored = why_unstored(scenario, outcome, history, result.judgement);
    collect_outcome(options, std::move(outcome), result);
    if (needs_previous_version(config)) {
        add_void(
            result, VoidReason::fault_refused,
            "a simulation has only the current broker; `live --previous-brokerd` plays versions");
    }
    collect_faults(played.faults.elements(), result);
    if (options.judge) {
        collect_ack_gap(scenario.expect, history, result);
    }
    if (options.full_report) {
        result.send_rates = reports::send_rates(history);
    }
    collect_violated(result);
    collect_probes(scenario, result);
    // A violation may explain why the world's counts differ from the history. Without one, the
    // harness has a bug.
    std::string const imbalance =
        result.violated.empty() && !hung && !cut_off ? played.imbalance() : std::string{};
    if (!imbalance.empty()) {
        add_void(result, VoidReason::broken_accounting, "broken accounting: " + imbalance);
    }
    if (cut_off) {
        result.inconclusive_reasons.push_back(fmt::format(
            "the run was cut off after {} events ({}), at {} of {} s of virtual time",
            result.events,
            result.ended_by_watch ? "run.wall_limit, in processor time" : "run.max_events",
            result.virtual_ns / 1'000'000'000, config.virtual_time.nanoseconds() / 1'000'000'000));
    }
    bool const assumes_acks = std::ranges::any_of(config.producers, [](const auto& producer) {
        return producer.flavour == ProducerFlavour::implicit_ack;
    });
    decide(result,
           Ending{drained, balanced, hung, partitions > 0 && result.excuses.size() == partitions,
                  options.checks.invariants && result.excuses.empty() && !assumes_acks});
    if (result.verdict == RunVerdict::pass && !unstored.empty()) {
        result.verdict = RunVerdict::inconclusive;
        result.inconclusive_reasons.push_back(std::move(unstored));
    }
    withhold_pass(scenario.expect, result);
    collect_symptoms(played.violations, hung, result);
    return result;
}

namespace {

RunResult play_system(const Scenario& scenario, const RunConfig& config, const RunOptions& options,
                      Trace& trace) {
    using End = Simulation::End;
    Simulation simulation{config, trace,
                          config.system->speaks_kafka ? kafka_system_clients : LogClients::kind,
                          options.branch, options.watch};
    End const end = simulation.run();
    SystemClients::Counts const counts = simulation.clients().counts();
    Played played{{.events = simulation.scheduler().events(),
                   .trace_hash = trace.hash(),
                   .ended_at = simulation.scheduler().now(),
                   .hung = end == End::livelock,
                   .cut_off = end == End::cut_off || end == End::by_watch,
                   .ended_by_watch = end == End::by_watch,
                   .drained = simulation.is_drained(),
                   .asked = simulation.workload().asked(),
                   .never_sent = simulation.workload().left_over() + counts.never_sent,
                   .unstarted_steps = simulation.workload().unstarted(),
                   .failed = counts.failed,
                   .too_large = counts.too_large,
                   .retries = counts.retries,
                   .partitions = log_labels(config).size()},
                  simulation.violations(),
                  simulation.faults(),
                  simulation.clients().history()};
    if (const auto& standstill = simulation.standstill()) {
        played.outcome.stuck = Stuck{standstill->rule, standstill->text, standstill->event,
                                     standstill->at, broker::PartitionId{standstill->log}};
    }
    for (const std::string& probe : config.system->probes) {
        played.system_probes.push_back({qualified(*config.system, probe)});
    }
    for (const auto& [name, reached] : simulation.reached()) {
        reports::add_checks(played.system_probes, {{name, reached.times}});
    }
    return result_of(scenario, config, options, trace, std::move(played));
}

}  // namespace

RunResult play(const Scenario& scenario, std::uint64_t seed, const RunOptions& options,
               RunObserver* observer) {
    RunConfig config = draw_run(scenario, seed);
    if (options.plan != nullptr) {
        config.plan = *options.plan;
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
