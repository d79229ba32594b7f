// The fast path of the judge: one walk over the ops that proves a history clean, without Tables.
//
// A history is clean if
//   C1  each value is in one send, and a completion has the list of an open send of its process, or
//       its process has no open send;
//   C2  all acks and reads of a message name one offset, and all of an offset name one message or
//       one control entry; each read follows the send, in the key of the send, which did not fail;
//   C3  that offset is above every offset of the key that was known at the invocation, and in the
//       order of the producer's sequence numbers and of the op; a batch is whole;
//   C4  each consumer reads forwards, below the high watermark, and passes no record;
//   C5  each ACKED message is in the drain, or polled if its key has none, or below the log start;
//       the same holds for each polled message; a drain that must be contiguous has no gap; no
//       send or read of a key completes after its drain; at least one message is ACKED;
//   C6  nothing is corrupt, compacted, counted, deleted, handed or excused by a budget.
// Then no rule about clients can report anything, and the only note is RECOVERED. The walk counts
// what each rule would have looked at. Rules 17 to 21 run as for any history.
//
// The walk reports no anomaly of clients. At the first doubt it declines, and the rules decide.
#pragma once

#include "reports/judge/judge.h"
#include "reports/judge/judge_rules.h"

#include <cstdint>
#include <limits>
#include <optional>
#include <span>

namespace brokersim::reports {

/// The result of judge_packed() if the history is clean; nullopt proves nothing.
[[nodiscard]] std::optional<Judgement> judge_clean(const History& history);

/// The result of judge_packed() without the fast path.
[[nodiscard]] tl::expected<Judgement, JudgeError> judge_by_rules(const History& history);

/// What the walk knows about the message with one value.
struct Fate {
    enum Flag : std::uint16_t {
        invoked = 1,
        completed = 2,
        acked = 4,
        acked_at = 8,    // the ack names the offset
        lone_copy = 16,  // the ack has acks=1, so J9 may make it void
        failed = 32,
        polled = 64,
        drained = 128,
        visible = polled | drained,
        placed = acked_at | visible,
    };
    /// The key of a value that was not sent. The walk declines a history with more keys.
    static constexpr std::uint16_t unsent = std::numeric_limits<std::uint16_t>::max();

    std::int64_t offset = -1;  // until it is `placed`: the floor of rule 10
    std::uint32_t op = 0;      // position of the latest op of its send
    std::uint16_t key = unsent;
    std::uint16_t flags = 0;

    /// Whether it has one of the flags.
    [[nodiscard]] bool is(int any) const { return (flags & any) != 0; }
};

/// Whether the producers' messages and batches are in order (C3); counts the looks of rules 11 and
/// 22. fates: by value, after the walk. starts: by key, S of its drain, or absent.
[[nodiscard]] bool are_sends_in_order(const History& history, std::span<const Fate> fates,
                                      std::span<const std::int64_t> starts, Findings& findings);

}  // namespace brokersim::reports
