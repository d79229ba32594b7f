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
#include <vector>

namespace brokersim::reports {

struct AckGap {
    std::string partition;  // empty: no message waited
    std::int64_t from_ns = 0;
    std::int64_t to_ns = 0;

    [[nodiscard]] std::int64_t length_ns() const { return to_ns - from_ns; }
};

/// Takes the messages that wait for an acknowledgement, in the order of their times.
class GapFinder {
public:
    void on_send(KeyId key, std::int64_t now_ns);
    void on_ack(KeyId key, std::int64_t now_ns);
    void on_failure(KeyId key, std::int64_t now_ns);
    /// The length that the longest gap has at least, including those that still last.
    [[nodiscard]] std::int64_t longest_at(std::int64_t now_ns) const;
    AckGap finish(const History& history);

private:
    struct Waiting {
        std::int64_t messages = 0;
        std::int64_t gap_began_ns = absent;
        /// When the first of the messages that wait now was sent, if the partition was idle before.
        std::int64_t busy_since_ns = absent;
    };

    Waiting& of(KeyId key);
    void note(KeyId key, std::int64_t from_ns, std::int64_t to_ns);

    std::vector<Waiting> partitions_;  // by key
    AckGap longest_;
    KeyId key_ = no_key;  // of longest_
};

/// Requires times in the history, and the same `acks` in all sends of one process.
[[nodiscard]] AckGap longest_ack_gap(const History& history);

/// Whether the invocation asks for an acknowledgement.
[[nodiscard]] bool awaits_ack(const History& history, const History::Op& send);

}  // namespace brokersim::reports
