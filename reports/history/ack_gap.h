// The longest time for which a partition left its producers without an acknowledgement.
//
// A gap begins when a message begins to wait, or at an acknowledgement while others still wait. It
// ends at the partition's next acknowledgement. If the producers have given up all their messages
// by then, it ends where they last gave one up: a time without sends is no outage. Sends
// with acks=0 wait for nothing, and do not count.
#pragma once

#include "reports/history.h"

#include <cstdint>
#include <string>

namespace brokersim::reports {

struct AckGap {
    std::string partition;  // empty: no message waited
    std::int64_t from_ns = 0;
    std::int64_t to_ns = 0;

    [[nodiscard]] std::int64_t length_ns() const { return to_ns - from_ns; }
};

/// Requires times in the history, and the same `acks` in all sends of one process.
[[nodiscard]] AckGap longest_ack_gap(const History& history);

/// Whether the invocation asks for an acknowledgement.
[[nodiscard]] bool awaits_ack(const History& history, const History::Op& send);

}  // namespace brokersim::reports
