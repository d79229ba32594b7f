// The types that a run returns (sim/run.h).
#pragma once

#include "broker_core/base/probes.h"
#include "broker_core/wal/recovery_report.h"
#include "reports/diagnosis/diagnosis.h"
#include "reports/finding.h"
#include "reports/history/ack_gap.h"
#include "reports/history/send_rates.h"
#include "reports/judge/check_counts.h"
#include "reports/judge/trust.h"
#include "scenarios/src/format/scenario.h"
#include "sim/rules/measured.h"
#include "sim/rules/violation.h"
#include "sim/world/metrics.h"
#include "sim/world/power_cut.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace brokersim {

/// The probes of one incarnation of one node.
struct NodeLife {
    std::uint32_t node = 1;
    std::uint32_t incarnation = 1;
    broker::Probes probes;
};

/// The result of recovering one partition's log at one start of a broker.
struct Recovery {
    std::uint32_t node = 1;
    std::uint32_t incarnation = 1;
    std::string partition;
    broker::wal::RecoveryReport report;
};
std::string recovery_text(const Recovery& recovery);

enum class RunVerdict : std::uint8_t { pass, fail, inconclusive, void_run };
/// "pass", "fail", "inconclusive", "void".
std::string_view name_of(RunVerdict verdict);

/// The rule that a system breaks if one seed gives two different runs.
inline constexpr std::string_view nondeterminism = "NONDETERMINISM";

/// The outcome of one element of the plan, for reports.
struct FaultLine {
    std::string id;
    FaultKind kind;
    std::string target;
    ElementFate fate = ElementFate::scheduled;
    bool scripted = true;
    Time fired_at;
    Time effective_at;  // when it first took effect
};

struct FaultCount {
    FaultKind kind;
    std::uint64_t scheduled = 0;
    std::uint64_t fired = 0;
    std::uint64_t due = 0;  // faults that fired with something to act on, so an effect was expected
    std::uint64_t effective = 0;
};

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
    std::vector<Measured> measured = {};      // one for each of RunConfig::expectations
    std::int64_t origin_ns = 0;  // the start of the run phase, from which reports count the time

    void add_void(VoidReason kind, std::string text) {
        void_kinds.push_back(kind);
        void_reasons.push_back(std::move(text));
    }
    /// The broken expectation that the run fails with first; nullptr: it fails otherwise, or not.
    [[nodiscard]] const Measured* broken_expectation() const;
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

}  // namespace brokersim
