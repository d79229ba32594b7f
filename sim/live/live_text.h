// A live round in words.
#pragma once

#include "sim/run/run.h"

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
std::string live_report(const RunResult& result);

}  // namespace brokersim
