// A live round in words.
#pragma once

#include "sim/live/live_run.h"

#include <cstdint>
#include <string>

namespace brokersim {

/// Messages of one or more rounds.
struct LiveSums {
    std::int64_t sent = 0;
    std::int64_t acked = 0;
    std::int64_t lost = 0;
    std::int64_t duplicated = 0;
    std::size_t lost_legally = 0;  // also with acks=0
    std::int64_t duplicated_legally = 0;

    void add(const reports::Judgement& judgement);
};
/// "100 sent  100 acknowledged  0 lost  0 duplicated", and the legal ones if there are any.
std::string sums_text(const LiveSums& sums);

/// What was violated, what the judge counted, and which faults took effect.
std::string live_report(const LiveOutcome& outcome);
/// The things that the round did not test, for the end of its line; may be empty.
std::string remarks_text(const LiveOutcome& outcome);
/// The object of a seed; that of a scenario about a failover also has the field `failover`.
std::string round_line(const LiveOutcome& outcome, std::uint64_t scenario_hash);

}  // namespace brokersim
