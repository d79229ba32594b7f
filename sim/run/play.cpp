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

#include <algorithm>
#include <iterator>
#include <memory>

namespace brokersim {
namespace {

MakeSpillFile make_spill_file = nullptr;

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

void conclude(const Scenario& scenario, const RunOptions& options, Played played,
              RunResult& result) {
    const RunConfig& config = played.loop.config;
    const Trace& trace = played.loop.trace;
    result.ended_by_watch = played.end == EventLoop::End::by_watch;
    result.trace_hash = result.ended_by_watch ? 0 : trace.hash();
    result.checkpoints = trace.checkpoints();
    result.states = trace.states();
    if (options.checks.invariants) {
        result.violations = played.violations.list();
        result.checks = played.violations.checks();
    }
    complete_header(scenario, config, played.history);
    judge_run(scenario, options, played.loop, played.history, result);
    if (!played.is_spilled) {
        result.judgement.unpack();
    }
    if (needs_previous_version(config)) {
        result.add_void(
            VoidReason::fault_refused,
            "a simulation has only the current broker; `live --previous-brokerd` plays versions");
    }
    if (played.end != EventLoop::End::complete && !played.ending.hung) {
        result.inconclusive_reasons.push_back(fmt::format(
            "the run was cut off after {} events ({}), at {} of {} s of virtual time",
            result.events,
            result.ended_by_watch ? "run.wall_limit, in processor time" : "run.max_events",
            result.virtual_ns / 1'000'000'000, config.virtual_time.nanoseconds() / 1'000'000'000));
    }
    played.ending.has_traced_acks =
        options.checks.invariants && result.excuses.empty() &&
        !std::ranges::contains(config.producers, ProducerFlavour::implicit_ack,
                               &ProducerConfig::flavour);
    decide(scenario, played.loop, played.history, played.ending, result);
    // A violation may explain why the world's counts differ from the history. Without one, the
    // harness has a bug.
    if (result.violated.empty() && played.end == EventLoop::End::complete) {
        if (std::string const imbalance = played.imbalance(); !imbalance.empty()) {
            result.add_void(VoidReason::broken_accounting, "broken accounting: " + imbalance);
            result.verdict = RunVerdict::void_run;
        }
    }
    collect_symptoms(played.violations, played.ending.hung, result);
}

namespace {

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
