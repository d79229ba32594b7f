// run: one scenario and one seed in, one verdict out.
#pragma once

#include "broker_core/base/probes.h"
#include "reports/diagnosis/diagnosis.h"
#include "reports/diagnosis/timeline.h"
#include "reports/judge/check_counts.h"
#include "reports/judge/finding.h"
#include "reports/judge/trust.h"
#include "reports/results/results.h"
#include "scenarios/src/draw/run_config.h"
#include "sim/engine/trace.h"
#include "sim/oracle/invariants/rule.h"
#include "sim/oracle/invariants/violation.h"
#include "sim/world/intervention.h"
#include "sim/world/outcome.h"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace brokersim {

enum class RunVerdict : std::uint8_t { pass, fail, inconclusive, void_run };
/// "pass", "fail", "inconclusive", "void".
std::string_view name_of(RunVerdict verdict);

/// The outcome of one element of the plan, for reports.
struct FaultLine {
    std::string id;
    FaultKind kind = FaultKind::crash;
    std::string target;
    ElementFate fate = ElementFate::scheduled;
    bool scripted = true;
    Time fired_at;
    Time effective_at;  // when it first took effect
};

struct FaultCount {
    FaultKind kind = FaultKind::crash;
    std::uint64_t scheduled = 0;
    std::uint64_t fired = 0;
    std::uint64_t due = 0;  // of those, had something to act on, so that an effect was expected
    std::uint64_t effective = 0;
};
reports::FaultTally tally_of(const FaultCount& count);

struct RunResult {
    std::string scenario;
    std::uint64_t seed = 0;
    RunVerdict verdict = RunVerdict::pass;
    /// Ids of rules and codes of anomalies that were violated, in the order in which they fired.
    std::vector<std::string> violated;
    std::string signature;  // empty unless the run failed
    /// Of a failed run: which message it is about, and why. Made by running it again, observed.
    reports::Diagnosis diagnosis;
    std::vector<std::string> void_reasons;
    std::vector<VoidReason> void_kinds;  // of the reasons, in their order
    std::vector<std::string> inconclusive_reasons;

    std::uint64_t trace_hash = 0;
    std::vector<std::uint64_t> checkpoints;
    std::vector<std::uint64_t> states;  // of the trace after every event, if asked for
    /// A watch ended it. It has no trace hash then, and is not diagnosed.
    bool ended_by_watch = false;
    std::uint64_t events = 0;
    std::int64_t virtual_ns = 0;
    std::int64_t wall_ns = 0;  // of the caller's clock; not part of anything compared

    std::vector<Violation> violations;
    std::optional<Stuck> stuck;
    std::vector<BudgetExcess> excesses;  // damage beyond the budget, which is allowed and happened
    std::vector<std::string> excuses;  // partitions that could not make progress because of damage
    reports::Judgement judgement;
    reports::Trust trust;
    bool judged = false;      // false: the judge is off, or its sums do not balance (void_reasons)
    std::uint64_t asked = 0;  // messages that the scenario asks for
    std::uint64_t never_sent = 0;  // of them, those that ran out of time before a first request
    std::uint64_t retries = 0;
    std::uint64_t progress_windows = 0;  // in which L6 applied
    RuleCounts checks;                   // made by the invariants; 0 proves nothing

    std::vector<NodeLife> lives;  // by node, then by incarnation
    MetricsSummary metrics;
    std::vector<Recovery> recoveries;  // in the order of the starts
    std::vector<std::string> failed_starts;
    std::vector<FaultLine> faults;
    std::vector<Element> plan;                     // as run
    std::vector<std::vector<AfterCut>> after_cut;  // by broker, then partition
    std::vector<FaultCount> fault_counts;          // kinds that were scheduled
    std::vector<std::string> drawn;
    std::vector<std::string> notes_hit;  // judge.lost_excused and the like
    /// What went wrong, in order: the violations, a standstill, and the anomalies of the judge.
    std::vector<Symptom> symptoms;
    std::vector<std::string> unstarted_steps = {};  // of the workload, by id

    [[nodiscard]] bool violates(std::string_view property) const;
    /// Those of the symptoms: "short_write_ignored", "R9.vote", "stuck", "LOST_ACKED".
    [[nodiscard]] std::vector<std::string> symptom_names() const;
    /// The other mechanisms that can explain the first violation.
    [[nodiscard]] std::vector<std::string> resemblances() const;
    [[nodiscard]] std::uint64_t probe(broker::Probe which) const;
    /// How often each check was made, by every judge that was enabled, and each stage reached.
    [[nodiscard]] reports::CheckCounts check_counts() const;
};

/// Asks for an excerpt (reports::Timeline::Excerpt) instead of the whole story of a long run. The
/// diagnosis, the explanation and the lanes stay the same; pictures show less.
struct ExcerptOptions {
    std::string message;             // also the stations of this one: "PRODUCER/SEQUENCE"
    std::size_t rows_min = 400'000;  // a story with fewer stations, flights and steps stays whole
};

struct RunOptions {
    Checks checks;
    bool judge = true;
    bool full_report = false;  // also data that only the readable report needs
    TraceSink* sink = nullptr;
    RunObserver* observer = nullptr;  // sees this run, not its repetitions; unused with `timeline`
    bool diagnose = true;             // a failed run is run once more for its signature
    bool keep_states = false;         // RunResult::states
    /// The plan to run instead of the one that would be drawn; nullptr: draw it.
    const std::vector<Element>* plan = nullptr;
    Branch branch;
    const PowerCut* power_cut = nullptr;  // in addition, all brokers lose power at one instant
    std::vector<std::uint64_t>* disk_events = nullptr;  // receives the instants to choose from
    reports::Timeline* timeline = nullptr;  // receives the story of the run, whatever its verdict
    /// Receives the history before it is thrown away; may be empty.
    std::string* history_json = nullptr;
    RunWatch* watch = nullptr;                 // sees this run, not its repetitions, and may end it
    Spilling spilling;                         // without a file: as spill_runs_with() says
    std::optional<ExcerptOptions> excerpt;     // of `timeline`
    std::size_t history_bytes_max = SIZE_MAX;  // `history_json` stays empty if it would be longer
    std::size_t states_max = SIZE_MAX;         // `keep_states` keeps only so many
};

/// From now on each run gets a spill file of `make`, such as a TemporaryFile. Without this call,
/// long runs take three times the memory. Call it before any other thread starts a run. A run with
/// a spill file leaves its findings packed (reports::Judgement::packed).
using MakeSpillFile = std::shared_ptr<SpillFile> (*)();
void spill_runs_with(MakeSpillFile make);

/// Runs and judges. Depends on nothing but its arguments, and threads may call it at the same time.
/// It runs the broker that is linked: Scenario::plant plants no bug.
/// Requires: the parser accepts the scenario.
RunResult run_once(const Scenario& scenario, std::uint64_t seed, const RunOptions& options = {});

}  // namespace brokersim
