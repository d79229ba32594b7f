// The outcome of a run besides its history: plain records for verdicts and reports.
#pragma once

#include "sim/kernel/run_context.h"
#include "sim/world.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

struct RunOutcome {
    std::uint64_t events = 0;
    std::uint64_t trace_hash = 0;
    Time ended_at;
    /// The run ran out of events to handle, or hit a limit (max_events or its RunWatch) after more
    /// events than usual_events() explains.
    bool hung = false;
    /// The run hit a limit, but had no more events than usual_events() explains.
    bool cut_off = false;
    /// The limit that ended the run was that of its RunWatch.
    bool ended_by_watch = false;
    std::optional<Stuck> stuck;
    /// The final read reached the sampled end of every partition whose standstill is not excused.
    bool drained = false;
    /// By partition, the disk damage that excuses its lack of progress; empty: none.
    std::vector<std::string> excuses;
    std::vector<BudgetExcess> excesses;
    /// Describes the failed start that ended the run; empty: none. A start ends the run if a
    /// start_conflict fault with `declared` off has taken the broker's address.
    std::string start_failure;
    std::vector<std::string> failed_starts;
    std::vector<Recovery> recoveries;              // in the order of the starts
    std::vector<NodeLife> lives;                   // by node, then by incarnation
    std::vector<std::vector<AfterCut>> after_cut;  // by broker, then by partition
    MetricsSummary metrics;
    std::uint64_t asked = 0;  // messages that the scenario asks for
    /// Messages that the scenario asks for, but for which no request was ever sent.
    std::uint64_t never_sent = 0;
    std::vector<std::string> unstarted_steps;
    std::uint64_t failed = 0;     // asked messages that were sent and certainly not stored
    std::uint64_t too_large = 0;  // batches that a broker refused for their size
    std::uint64_t retries = 0;
    /// The number of time windows in which the progress rule L6 applied.
    std::uint64_t progress_windows = 0;
    std::size_t partitions = 0;  // partitions that exist at the end
};

}  // namespace brokersim
