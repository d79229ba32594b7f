// Text and JSON output for a live round.
#pragma once

#include "sim/live/live_run.h"

#include <cstdint>
#include <string>

namespace brokersim {

/// Message counts of one or more rounds.
struct LiveSums {
    std::int64_t sent = 0;
    std::int64_t acked = 0;
    std::int64_t lost = 0;
    std::int64_t duplicated = 0;
    std::size_t lost_legally = 0;  // includes messages sent with acks=0
    std::int64_t duplicated_legally = 0;
    std::int64_t transactions = 0;
    std::int64_t committed = 0;

    void add(const reports::Judgement& judgement);
};
/// For example "100 sent  100 acknowledged  0 lost  0 duplicated", followed by legal losses and
/// duplicates if there are any.
std::string sums_text(const LiveSums& sums);

/// The round's report: violations, the judge's counts, and which faults took effect.
std::string live_report(const LiveOutcome& outcome);
/// Remarks on what the round did not test, for the end of its summary line; may be empty.
std::string remarks_text(const LiveOutcome& outcome);
/// The round's JSON line, as for a simulated seed. For a scenario about a failover it also has the
/// field `failover`.
std::string round_line(const LiveOutcome& outcome, std::uint64_t scenario_hash);
/// The report as a page, with a chart of latency, throughput and faults.
std::string live_page(const LiveOutcome& outcome);

}  // namespace brokersim
