// From what a run showed to its verdict: the assumptions of the run first, then what was violated.
//
// Simulated and live runs fill a RunResult with these functions, in this order.
#pragma once

#include "reports/history/history.h"
#include "sim/faults/fault_engine.h"
#include "sim/run/run.h"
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
};

/// What the judge and people must know about the recorder.
void complete_header(const Scenario& scenario, std::uint64_t seed, const RunConfig& config,
                     reports::History& history);
/// Returns whether the judge's own sums balanced. The judgement is packed.
bool judge_history(const reports::History& history, const RunOptions& options, RunResult& result);
/// A scripted fault without an effect makes the run void.
void collect_faults(const std::vector<ElementState>& elements, RunResult& result);
void collect_violated(RunResult& result);
/// A probe that the scenario requires and no broker reached makes the run void.
void collect_probes(const Scenario& scenario, bool commit_before_own_sync, RunResult& result);
void decide(RunResult& result, const Ending& ending);

/// Why the workload proves nothing; empty if it does. The judge cannot tell, since the settle phase
/// has messages of its own. A scenario may well be about faults that starve its workload, or demand
/// refusals. faults_excuse: false for brokers whose own settings may be the cause.
std::string why_unstored(const Scenario& scenario, const RunOutcome& outcome,
                         const reports::History& history, const reports::Judgement& judgement,
                         bool faults_excuse = true);

void add_void(RunResult& result, VoidReason kind, std::string text);

/// I-02: a process acknowledged batches and never completed an append. That is a finding by itself:
/// a log line that proves a write may come from another process. A retry of a batch that committed
/// earlier needs no append, as it is answered from recovered state. Where a leader may commit
/// before its own sync (Raft thesis 10.2.1) the appends of its followers count, and R16 looks at
/// the disks of the quorum.
[[nodiscard]] bool acked_without_append(const broker::Probes& probes);

}  // namespace brokersim
