// run: one scenario and one seed in, one verdict out.
#pragma once

#include "broker_core/base/probes.h"
#include "reports/diagnosis/diagnosis.h"
#include "reports/diagnosis/timeline.h"
#include "reports/history/ack_gap.h"
#include "reports/history/send_rates.h"
#include "reports/judge/check_counts.h"
#include "reports/judge/finding.h"
#include "reports/judge/trust.h"
#include "reports/results/results.h"
#include "scenarios/src/format/run_config.h"
#include "sim/engine/trace.h"
#include "sim/rules/rule.h"
#include "sim/rules/violation.h"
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

/// The rule that a system breaks if one seed gives two different runs.
inline constexpr std::string_view nondeterminism = "NONDETERMINISM";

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
    std::uint64_t due = 0;  // faults that fired with something to act on, so an effect was expected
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
    /// For a failed run: which message it is about, and why. Comes from an observed replay.
    reports::Diagnosis diagnosis;
    std::vector<std::string> void_reasons;
    std::vector<VoidReason> void_kinds;  // the kind of each of void_reasons
    std::vector<std::string> inconclusive_reasons;

    std::uint64_t trace_hash = 0;
    std::vector<std::uint64_t> checkpoints;
    std::vector<std::uint64_t> states;  // the trace state after each event, with keep_states
    /// Whether a RunWatch ended the run early. Such a run has no trace hash and no diagnosis.
    bool ended_by_watch = false;
    std::uint64_t events = 0;
    std::int64_t virtual_ns = 0;
    std::int64_t wall_ns = 0;  // measured by the caller; never compared between runs

    std::vector<Violation> violations;
    std::optional<Stuck> stuck;
    std::vector<BudgetExcess> excesses;  // damage beyond the budget that the scenario allowed
    std::vector<std::string> excuses;  // partitions that could not make progress because of damage
    reports::Judgement judgement;
    reports::Trust trust;
    bool judged = false;      // false: the judge is off, or its sums do not balance (void_reasons)
    std::uint64_t asked = 0;  // messages that the scenario asks for
    std::uint64_t never_sent = 0;  // messages that expired before their first request
    std::uint64_t retries = 0;
    std::uint64_t progress_windows = 0;  // time windows in which rule L6 (progress) applied
    RuleCounts checks;                   // how often each invariant was checked

    std::vector<NodeLife> lives;  // by node, then by incarnation
    MetricsSummary metrics;
    std::vector<Recovery> recoveries;  // in the order of the starts
    std::vector<std::string> failed_starts;
    std::vector<FaultLine> faults;
    std::vector<Element> plan;  // the plan that was played
    /// The state of each replica after RunOptions::power_cut, indexed by broker, then partition.
    std::vector<std::vector<AfterCut>> after_cut;
    std::vector<FaultCount> fault_counts;  // kinds that were scheduled
    std::vector<std::string> drawn;
    /// The judge's notes that occurred, such as "judge.lost_excused", and the events of a system.
    std::vector<std::string> notes_hit;
    /// The failures, in order: the violations, a stuck cluster, and the anomalies of the judge.
    std::vector<Symptom> symptoms;
    std::vector<std::string> unstarted_steps = {};  // ids of workload steps that never began
    reports::AckGap ack_gap = {};                   // the longest one
    reports::SendRates send_rates = {};             // only with RunOptions::full_report
    std::int64_t cpu_ns = 0;                        // measured by the caller, like wall_ns
    /// The run broke a property that `holds` names, and its settings excuse that. It cannot pass.
    bool is_excused = false;
    std::string system = {};                  // empty: the broker
    reports::CheckCounts system_probes = {};  // its own, and the events that its facts gave

    [[nodiscard]] bool violates(std::string_view property) const;
    /// The names of the symptoms: "short_write_ignored", "R9.vote", "stuck", "LOST_ACKED".
    [[nodiscard]] std::vector<std::string> symptom_names() const;
    /// The other differences between brokers and model at the first violation.
    [[nodiscard]] std::vector<std::string> resemblances() const;
    [[nodiscard]] std::uint64_t probe(broker::Probe which) const;
    /// How often each enabled invariant and judge rule was checked, and each produce stage was
    /// reached.
    [[nodiscard]] reports::CheckCounts check_counts() const;
};

/// Asks for an excerpt (reports::Timeline::Excerpt) instead of the whole story of a long run. The
/// diagnosis, the explanation and the lanes stay the same; pictures show less.
struct ExcerptOptions {
    std::string message;             // also keep the steps of this message: "PRODUCER/SEQUENCE"
    std::size_t rows_min = 400'000;  // a story with fewer rows is kept whole
};

struct RunOptions {
    Checks checks;
    bool judge = true;
    bool full_report = false;  // also collect data that only the text report needs
    TraceSink* sink = nullptr;
    /// Observes the run, but not its replays. Not used together with `timeline`.
    RunObserver* observer = nullptr;
    bool diagnose = true;      // a failed run is run once more for its signature
    bool keep_states = false;  // fills RunResult::states
    /// The plan to run instead of the one that would be drawn; nullptr: draw it.
    const std::vector<Element>* plan = nullptr;
    Branch branch;
    const PowerCut* power_cut = nullptr;  // if set, all brokers also lose power at one instant
    /// Receives the candidate instants for power_cut.
    std::vector<std::uint64_t>* disk_events = nullptr;
    reports::Timeline* timeline = nullptr;  // receives the story of the run, whatever its verdict
    /// Receives the history as JSON; may be nullptr.
    std::string* history_json = nullptr;
    RunWatch* watch = nullptr;                 // may end the run early; not used for replays
    Spilling spilling;                         // without a file, spill_runs_with() supplies one
    std::optional<ExcerptOptions> excerpt;     // limits `timeline` to an excerpt
    std::size_t history_bytes_max = SIZE_MAX;  // `history_json` stays empty if it would be longer
    std::size_t states_max = SIZE_MAX;         // the most states that `keep_states` keeps
    /// If the cluster stalls, plays the run again with fewer faults, for Diagnosis::needed.
    bool find_needed_faults = false;
};

/// From now on each run gets a spill file from `make`, such as TemporaryFile::make. Without this
/// call, long runs take three times the memory. Call it before any other thread starts a run. A run
/// with a spill file leaves its findings packed (reports::Judgement::packed).
using MakeSpillFile = std::shared_ptr<SpillFile> (*)();
void spill_runs_with(MakeSpillFile make);

/// For a program that has itself chosen the executable for each Scenario::plant: from now on
/// run_once() plays such scenarios. Call it before any other thread starts a run.
void trust_plants();

/// Runs and judges. Depends on nothing but its arguments, and threads may call it at the same time.
/// It runs the broker code that is linked in, so a scenario with Scenario::plant is void.
/// Requires: the parser accepts the scenario.
RunResult run_once(const Scenario& scenario, std::uint64_t seed, const RunOptions& options = {});

}  // namespace brokersim
