// Turns the observations of a run into its verdict: checks its assumptions, then its violations.
//
// Simulated and live runs fill a RunResult with these functions, in this order.
#pragma once

#include "faults/engine/fault_engine.h"
#include "reports/history.h"
#include "sim/run.h"
#include "sim/world/outcome.h"

#include <cstdint>
#include <string>
#include <vector>

namespace brokersim {

/// How a run ended.
struct Ending {
    bool drained = false;  // every partition without an excuse was read to its end
    bool balanced = true;  // the judge's own sums are consistent
    bool hung = false;
    /// No partition could make progress, because of damage that excuses the broker.
    bool all_excused = false;
    /// Rule B9 has found the batch of each acknowledgement without an offset in a log, so retention
    /// explains why no client has read it.
    bool has_traced_acks = false;
};

/// Fills in the header and the configuration of the history, for the judge and for reports.
void complete_header(const Scenario& scenario, std::uint64_t seed, const RunConfig& config,
                     reports::History& history);
/// Judges the history into `result`, with packed findings. Returns whether the judge's own sums
/// balanced.
bool judge_history(const reports::History& history, const RunOptions& options, RunResult& result);
/// Records the outcome of each fault. A scripted fault without an effect makes the run void.
void collect_faults(const std::vector<ElementState>& elements, RunResult& result);
/// Finds the longest time without an acknowledgement, and checks its bound (L12).
void collect_ack_gap(const ExpectSpec& expect, const reports::History& history, RunResult& result);
void collect_violated(RunResult& result);
/// Checks the probes. A required probe that no broker reached makes the run void.
void collect_probes(const Scenario& scenario, RunResult& result);
void decide(RunResult& result, const Ending& ending);
/// Makes a run inconclusive that passes only because a property that it names is excused.
void withhold_pass(const ExpectSpec& expect, RunResult& result);

/// Explains why the workload stored nothing and so proves nothing; empty if that is not the case.
/// The judge cannot tell, because the settle phase sends messages of its own. Scenarios whose
/// faults may starve the workload, or that expect refusals, are exempt. faults_excuse: false
/// disables the exemption for faults, for brokers whose own settings may be the cause.
std::string why_unstored(const Scenario& scenario, const RunOutcome& outcome,
                         const reports::History& history, const reports::Judgement& judgement,
                         bool faults_excuse = true);

void add_void(RunResult& result, VoidReason kind, std::string text);

/// Rule I-02: whether a process acknowledged batches without ever completing an append. It is
/// checked per process, because a log line that proves a write may come from another one. Retries
/// of committed batches are exempt, since recovered state answers them.
[[nodiscard]] bool acked_without_append(const broker::Probes& probes);

}  // namespace brokersim
