// Faults, probes and violations of a run, and the verdict that follows from them.
#include "sim/run/verdict.h"

#include "reports/history/history_json.h"
#include "reports/judge.h"
#include "sim/run/stages.h"

#include <fmt/core.h>

#include <algorithm>
#include <iterator>
#include <tuple>

namespace brokersim {
namespace {

using reports::Code;

/// The ids of the rules that an anomaly of the judge violates.
std::vector<std::string_view> ids_of(Code code) {
    switch (code) {
        case Code::lost_acked:
        case Code::read_then_lost:
        case Code::torn_transaction:
            return {"B2"};
        case Code::duplicate:
            return {"B3", "B4"};
        case Code::aborted_read:
            return {"B4", "B14"};
        case Code::phantom:
        case Code::wrong_partition:
        case Code::read_before_send:
        case Code::uncommitted_read:
        case Code::fenced_commit:
            return {"B4"};
        case Code::corrupt_record:
        case Code::torn_batch:
            return {"B12"};
        case Code::inconsistent_offset:
        case Code::ack_offset_mismatch:
            return {"B5"};
        case Code::realtime_reorder:
            return {"B5", "B8"};
        case Code::producer_reorder:
            return {"B8"};
        case Code::poll_nonmonotonic:
        case Code::poll_skip:
        case Code::offset_gap:
            return {"B7"};
        case Code::read_above_hw:
        case Code::hw_regression:
            return {"B6"};
        case Code::hw_ahead:
            return {"B6", "R7"};
        case Code::acked_after_deletion:
            return {"B1"};
        case Code::ack_before_durable:
            return {"R16", "B1"};
        case Code::replica_divergence:
            return {"R6"};
        case Code::committed_truncated:
            return {"R13"};
        case Code::group_skip:
        case Code::commit_lost:
        case Code::deletion_lost:
        case Code::phantom_offset:
        case Code::input_skipped:
        case Code::input_repeated:
            return {"G3"};
        case Code::two_owners:
            return {"G1"};
        case Code::zombie_commit:
            return {"G2"};
        case Code::duplicate_allowed:
        case Code::recovered:
        case Code::lost_excused:
        case Code::unseen:
        case Code::vacuous:
        case Code::removed:
        case Code::rewind_allowed:
        case Code::gap_allowed:
        case Code::received_again:
        case Code::committed_unhandled:
        case Code::skipped_by_reset:
        case Code::skipped_by_admin:
        case Code::skipped_by_seek:
        case Code::expired_unhandled:
        case Code::not_reached:
        case Code::repeated_uncommitted:
        case Code::repeated_by_zombie:
        case Code::repeated_by_reset:
        case Code::repeated_by_rewind:
        case Code::subscriber_gap:
            return {};
    }
    return {};
}

void add_once(std::vector<std::string>& list, std::string_view item) {
    if (std::find(list.begin(), list.end(), item) == list.end()) {
        list.emplace_back(item);
    }
}

std::string why_idle(const ElementState& state) {
    switch (state.fate) {
        case ElementFate::scheduled:
        case ElementFate::not_reached:
            return "the run ended before its trigger occurred";
        case ElementFate::no_target:
            return state.looks_since ? "it waited, and found nothing to act on"
                                     : "nothing matched its target at that time";
        case ElementFate::refused:
            return state.refusal;
        case ElementFate::fired:
        case ElementFate::effective:
            break;
    }
    if (!state.spared.empty()) {
        return "its syncs lied, but the limits forbade the loss: " + state.spared;
    }
    if (state.element.kind->group == "administration") {
        return "a broker accepted the request, and it did not complete";
    }
    return state.had_chance ? "it fired, and the run was the same as without it"
                            : "it fired, and there was nothing in flight that it could change";
}

/// Why the judge found neither a violation nor a proof.
std::string_view why_unproven(const reports::Judgement& judgement) {
    return judgement.count(Code::unseen) > 0 ? "no client read where an acknowledged message lies"
                                             : "nothing was acknowledged, and nothing was read";
}

/// Records the outcome of each fault. A scripted fault without an effect makes the run void.
void collect_faults(const std::vector<ElementState>& elements, RunResult& result) {
    for (const ElementState& state : elements) {
        const Element& element = state.element;
        FaultLine line{element.id,     element.kind,      "", state.fate, element.scripted,
                       state.fired_at, state.effective_at};
        for (std::uint32_t const host : state.hosts) {
            line.target += fmt::format("{}n{}", line.target.empty() ? "" : ",", host + 1);
        }
        if (names_members(element.target) || element.kind->target == TargetUse::members) {
            line.target = element.target.text;
        }
        result.faults.push_back(std::move(line));
        auto at = std::find_if(result.fault_counts.begin(), result.fault_counts.end(),
                               [&](const FaultCount& c) { return c.kind == element.kind; });
        if (at == result.fault_counts.end()) {
            result.fault_counts.push_back(FaultCount{element.kind});
            at = std::prev(result.fault_counts.end());
        }
        ++at->scheduled;
        bool const effective = state.fate == ElementFate::effective;
        bool const fired = effective || state.fate == ElementFate::fired;
        at->fired += fired ? 1U : 0U;
        at->due += effective || (fired && state.had_chance && state.spared.empty()) ? 1U : 0U;
        if (effective) {
            ++at->effective;
        }
        if (element.scripted && !element.may_miss && !effective) {
            bool const refused = !state.refusal.empty();
            result.add_void(refused ? VoidReason::fault_refused : VoidReason::fault_without_effect,
                            refused ? fmt::format("fault {} ({}) was refused: {}", element.id,
                                                  name_of(element.kind), state.refusal)
                                    : fmt::format("fault {} ({}) never took effect: {}", element.id,
                                                  name_of(element.kind), why_idle(state)));
        } else if (element.scripted && !element.may_miss && state.refused_in_part) {
            result.add_void(
                VoidReason::fault_refused,
                fmt::format("fault {} ({}) struck {}, and the rest was refused: {}", element.id,
                            name_of(element.kind), result.faults.back().target, state.refusal));
        }
    }
    for (const FaultCount& count : result.fault_counts) {
        if (count.due > 0 && count.effective == 0) {
            result.add_void(VoidReason::fault_without_effect,
                            fmt::format("{} of kind {} fired and none took effect", count.due,
                                        name_of(count.kind)));
        }
    }
}

/// Adds a violation of L12 for each expectation that the run has broken.
void collect_expectations(ConditionWatch& conditions, RunResult& result) {
    result.measured = conditions.finish();
    for (const Measured& one : result.measured) {
        result.checks.add(
            Rule::l12, one.is_binding() && one.outcome != Measured::Outcome::not_evaluated ? 1 : 0);
        if (one.is_binding() && one.outcome == Measured::Outcome::broken) {
            result.violations.push_back({.id = std::string{name_of(Rule::l12)},
                                         .text = fmt::format("{}; the scenario expects {}",
                                                             one.text, one.expectation.text()),
                                         .event = one.event,
                                         .time = one.broken_at,
                                         .detail = one.expectation.condition.name});
        }
    }
    auto const is_expectation = [](const Violation& one) { return one.id == name_of(Rule::l12); };
    std::ranges::stable_sort(std::ranges::find_if(result.violations, is_expectation),
                             result.violations.end(), {}, &Violation::time);
}

void collect_violated(RunResult& result) {
    // A broken rule may explain a broken expectation, so that comes last.
    bool has_broken_expectation = false;
    for (const Violation& violation : result.violations) {
        if (violation.id == name_of(Rule::l12)) {
            has_broken_expectation = true;
        } else {
            add_once(result.violated, violation.id);
        }
    }
    for (const reports::Finding& finding : result.judgement.anomalies) {
        add_once(result.violated, reports::code_name(finding.code));
        for (std::string_view const id : ids_of(finding.code)) {
            add_once(result.violated, id);
        }
    }
    if (result.stuck) {
        add_once(result.violated, result.stuck->id);
    }
    if (has_broken_expectation) {
        add_once(result.violated, name_of(Rule::l12));
    }
}

/// Explains why the workload stored nothing and so proves nothing; empty if that is not the case.
/// The judge cannot tell, because the settle phase sends messages of its own. Scenarios whose
/// faults may starve the workload, or that expect refusals, are exempt.
std::string why_unstored(const Scenario& scenario, const RunResult& result,
                         const SendCounts& counts, const reports::History& history,
                         bool faults_excuse) {
    const reports::Judgement& judgement = result.judgement;
    // With acks=0 no send reports failure, so excused losses count as dropped messages. Not so
    // under retention, where a missing message may have been stored and then deleted.
    std::uint64_t const dropped = judgement.sums.handed > 0 && !history.config.retention
                                      ? judgement.count(Code::lost_excused)
                                      : 0;
    const FaultSpec& faults = scenario.faults;
    bool const has_faults = faults.swarm || !faults.random.empty() || !faults.script.empty();
    bool const has_begun = scenario.workload.steps.empty() ||
                           result.unstarted_steps.size() < scenario.workload.steps.size();
    if (result.asked == 0 || result.never_sent + counts.failed + dropped < result.asked ||
        (has_faults && faults_excuse && has_begun && counts.too_large == 0) ||
        std::ranges::count(scenario.expect.reaches, name_of(broker::Probe::produce_refused)) > 0) {
        return {};
    }
    return fmt::format("no message of the workload was stored: {} failed, {} were never sent{}",
                       counts.failed + dropped, result.never_sent,
                       counts.too_large > 0 ? "; brokers refused batches as too large"
                       : has_begun          ? ""
                                            : "; no step began");
}

/// Checks the probes. A required probe that no broker reached makes the run void.
void collect_probes(const Scenario& scenario, RunResult& result) {
    for (const std::string& name : scenario.expect.reaches) {
        std::optional<broker::Probe> const probe = broker::probe_named(name);
        if (!(probe && result.probe(*probe) > 0) &&
            !std::ranges::contains(result.notes_hit, name)) {
            result.add_void(VoidReason::probe_not_reached,
                            fmt::format("probe {} was never reached", name));
        }
    }
    for (const Stage& stage : stages) {
        if (stage.needed_by && result.probe(*stage.needed_by) > 0 &&
            result.probe(stage.probe) == 0) {
            result.add_void(VoidReason::probe_not_reached,
                            fmt::format("{}: acks were answered, and {} was never reached",
                                        stage.id, broker::name_of(stage.probe)));
        }
    }
    for (const NodeLife& life : result.lives) {
        if (acked_without_append(life.probes)) {
            add_once(result.violated, "I-02");
        }
    }
    for (Code const code : reports::note_codes) {
        if (result.judgement.count(code) > 0) {
            std::string name{"judge."};
            for (char const c : reports::code_name(code)) {
                name += c == '_' ? c : static_cast<char>(c - 'A' + 'a');
            }
            result.notes_hit.push_back(name);
        }
    }
}

/// Makes a run inconclusive that passes only because a property that it names is excused.
void withhold_pass(const ExpectSpec& expect, RunResult& result) {
    const reports::Sums& sums = result.judgement.sums;
    for (const auto& [property, count, what] :
         {std::tuple{"no_lost_acks", sums.excused, "lost messages"},
          std::tuple{"no_duplicates", sums.extra_legal, "duplicates"}}) {
        if (count > 0 && std::ranges::count(expect.holds, property) > 0 &&
            result.verdict == RunVerdict::pass) {
            result.verdict = RunVerdict::inconclusive;
            result.is_excused = true;
            result.inconclusive_reasons.push_back(fmt::format(
                "`holds` names {}, but the settings or the damage excuse {}", property, what));
        }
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

void complete_header(const Scenario& scenario, const RunConfig& config, reports::History& history) {
    // Otherwise `check` would infer gaps in the recording, and excuse what the run's judge did not.
    constexpr reports::Choice known = reports::Choice::no;
    history.config.unknown = {known, known, known, known};
    history.header.scenario = scenario.name;
    history.header.seed = fmt::format("{:#x}", config.seed);
    history.header.recorder = "brokersim";
    history.config.acks = reports::Acks::all;
    history.config.idempotent = false;  // idempotence is recorded per send instead
    history.config.max_in_flight = config.system == nullptr || config.system->speaks_kafka ? 5 : 1;
    history.config.contiguous = config.system == nullptr;
    history.config.durability = static_cast<reports::DurabilityMode>(config.tuning.wal.durability);
    if (config.reader_stops_at) {
        history.config.reader_stops_at = static_cast<std::int64_t>(*config.reader_stops_at);
    }
}

void judge_run(const Scenario& scenario, const RunOptions& options, const PhasedRun& run,
               const reports::History& history, RunResult& result) {
    SendCounts const counts = run.faults.reach().clients.counts();
    result.scenario = scenario.name;
    result.seed = run.config.seed;
    result.drawn = run.config.drawn_values;
    result.events = run.scheduler.events();
    result.virtual_ns = run.scheduler.now().nanoseconds();
    result.origin_ns = run.faults.began() == Time::never() ? run.config.warm_up.nanoseconds()
                                                           : run.faults.began().nanoseconds();
    result.asked = run.workload.asked();
    result.never_sent = run.workload.left_over() + counts.never_sent;
    result.retries = counts.retries;
    result.unstarted_steps = run.workload.unstarted();
    if (options.judge) {
        auto judgement = reports::judge_packed(history);
        result.judged = judgement.has_value();
        if (judgement) {
            result.judgement = std::move(*judgement);
        } else {
            result.add_void(VoidReason::broken_accounting,
                            "broken accounting: " + judgement.error().text);
        }
        result.ack_gap = reports::longest_ack_gap(history);
        if (run.conditions != nullptr) {
            collect_expectations(*run.conditions, result);
        }
    }
    // Assesses how far the history can be trusted only if a report will be printed.
    if (result.judged &&
        (result.judgement.verdict != reports::Verdict::pass || options.full_report)) {
        result.trust = reports::assess_trust(history, result.judgement);
    }
    if (options.full_report) {
        result.send_rates =
            reports::send_rates(history, result.ack_gap.partition, result.origin_ns);
    }
    if (options.history_json != nullptr) {
        *options.history_json = reports::history_text_within(history, options.history_bytes_max);
    }
}

void decide(const Scenario& scenario, const PhasedRun& run, const reports::History& history,
            const Ending& ending, RunResult& result) {
    bool const is_unbalanced =
        std::ranges::contains(result.void_kinds, VoidReason::broken_accounting);
    collect_faults(run.faults.elements(), result);
    collect_violated(result);
    if (ending.has_probes) {
        collect_probes(scenario, result);
    }
    if (ending.hung) {
        add_once(result.violated, "L5");
    }
    // A violation may explain why the world's counts differ from the history. Without one, the
    // harness has a bug.
    if (result.violated.empty() && ending.imbalance) {
        if (std::string const imbalance = ending.imbalance(); !imbalance.empty()) {
            result.add_void(VoidReason::broken_accounting, "broken accounting: " + imbalance);
        }
    }
    if (!result.violated.empty() || !result.void_reasons.empty()) {
        result.verdict =
            result.violated.empty() || is_unbalanced ? RunVerdict::void_run : RunVerdict::fail;
        return;
    }
    std::vector<std::string>& reasons = result.inconclusive_reasons;
    if (std::string unstored = why_unstored(scenario, result, run.faults.reach().clients.counts(),
                                            history, ending.faults_excuse);
        !unstored.empty()) {
        reasons.push_back(std::move(unstored));
    }
    for (const Measured& one : result.measured) {
        // max_ack_gap asks nothing of a run in which no message waited.
        if (one.is_binding() && one.outcome == Measured::Outcome::not_evaluated &&
            !one.expectation.is_for_whole_run) {
            reasons.push_back(
                fmt::format("{} was never evaluated: {}", one.expectation.text(), one.text));
        }
    }
    if (!ending.drained) {
        reasons.emplace_back("not every partition was read to its end");
    } else if (result.judgement.verdict == reports::Verdict::inconclusive &&
               !(result.judgement.count(Code::vacuous) > 0 ? ending.all_excused
                                                           : ending.has_traced_acks)) {
        reasons.emplace_back(why_unproven(result.judgement));
    }
    result.verdict = reasons.empty() ? RunVerdict::pass : RunVerdict::inconclusive;
    withhold_pass(scenario.expect, result);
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
    collect_symptoms(played.violations, played.ending.hung, result);
}

bool acked_without_append(const broker::Probes& probes) {
    return probes.count(broker::Probe::ack_sent) >
               probes.count(broker::Probe::duplicate_answered) &&
           probes.count(broker::Probe::wal_append_done) == 0;
}

}  // namespace brokersim
