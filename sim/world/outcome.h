// The outcome of a run besides its history: plain records for verdicts and reports.
#pragma once

#include "broker_core/base/probes.h"
#include "broker_core/wal/recovery.h"
#include "sim/engine/metrics.h"
#include "sim/oracle/loss_ledger.h"
#include "sim/world/power_cut.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

enum class Phase : std::uint8_t { warm_up, run, settle, drain, done };
std::string_view name_of(Phase phase);

/// The probes of one incarnation of one node.
struct NodeLife {
    std::uint32_t node = 1;
    std::uint32_t incarnation = 1;
    broker::Probes probes;
};

/// What one start found in the log of one partition.
struct Recovery {
    std::uint32_t node = 1;
    std::uint32_t incarnation = 1;
    std::string partition;
    broker::wal::RecoveryReport report;
};
std::string recovery_text(const Recovery& recovery);

/// Why the cluster did not settle in time.
struct Stuck {
    std::string id;  // L1..L4
    std::string text;
    std::uint64_t event = 0;  // in which the settle phase gave up
    Time at;
};

struct RunOutcome {
    std::uint64_t events = 0;
    std::uint64_t trace_hash = 0;
    Time ended_at;
    /// The run met a limit (of events, or of its watch) with more than usual_events(), or
    /// events stopped coming before the end.
    bool hung = false;
    /// The run met a limit, and so many events are usual for such a run.
    bool cut_off = false;
    /// That limit was the watch's.
    bool ended_by_watch = false;
    std::optional<Stuck> stuck;
    /// Every partition without an excuse was read to its sampled end.
    bool drained = false;
    /// By partition, why damage to its disks kept it from making progress; empty: nothing did.
    std::vector<std::string> excuses;
    std::vector<BudgetExcess> excesses;
    /// An undeclared conflict of addresses, which ended the run; empty: none did.
    std::string start_failure;
    std::vector<std::string> failed_starts;
    std::vector<Recovery> recoveries;              // in the order of the starts
    std::vector<NodeLife> lives;                   // by node, then by incarnation
    std::vector<std::vector<AfterCut>> after_cut;  // by broker, then by partition
    MetricsSummary metrics;
    std::uint64_t asked = 0;       // messages that the scenario asks for
    std::uint64_t never_sent = 0;  // of them, those that ran out of time before a first request
    std::vector<std::string> unstarted_steps;
    std::uint64_t failed = 0;     // of them, those that were sent and certainly not stored
    std::uint64_t too_large = 0;  // batches that a broker refused for their size
    std::uint64_t retries = 0;
    std::uint64_t progress_windows = 0;  // in which L6 applied
    std::size_t partitions = 0;          // that exist at the end
};

}  // namespace brokersim
