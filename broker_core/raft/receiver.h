// Receiver: the follower's side of the log. It takes the appends, heartbeats and snapshots of the
// leader of the current term (Raft paper, figures 2 and 13, "Receiver implementation").
#pragma once

#include "broker_core/base/probes.h"
#include "broker_core/raft/config.h"
#include "broker_core/raft/message.h"
#include "broker_core/raft/outbox.h"
#include "broker_core/raft/replicated_log.h"

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

namespace broker::raft {

class Receiver {
public:
    Receiver(const Config& config, const Condition& condition, ReplicatedLog& log, Outbox& outbox,
             Probes& probes)
        : config_{config}, condition_{condition}, log_{log}, outbox_{outbox}, probes_{probes} {}

    /// Forgets all that holds only for the leader of the former term.
    void on_new_term();
    void on_append(Time now, const Received& received);
    void on_heartbeat(Time now, const Message& message);
    void on_snapshot(const Received& received);

    /// Whether the log has lacked committed entries for an election timeout or since the start. A
    /// follower under load lacks those in flight only for moments.
    [[nodiscard]] bool is_behind(Time now) const {
        return lacks_committed_ && now >= up_to_date_until_;
    }
    /// How often a leader has replaced entries since the start.
    [[nodiscard]] std::uint64_t conflicts() const { return conflicts_; }

private:
    /// An append that arrived before its predecessor: datagrams overtake each other, and rejecting
    /// each of them would cost a round trip. Only appends of the current term are held.
    struct Held {
        Message message;
        std::vector<Entry> entries;
    };
    static constexpr std::size_t held_capacity_min = 64;
    /// A snapshot being received, identified by its sender's term and its last entry.
    struct Incoming {
        Term term;
        LogIndex index;
        Term log_term;
        std::uint64_t total = 0;
        Bytes bytes;
    };

    /// Returns false if the log lacks the entry before the append.
    bool apply_append(const Message& message, std::span<const EntryView> entries);
    /// Whether the entries of the conflict may go now. If not, the broker learns of them, and the
    /// leader repeats its message.
    bool may_drop(Conflict conflict);
    /// Returns false if the append is empty, or too many are held.
    bool hold(const Received& received);
    void apply_held();
    /// Rejects a message because the log does not match the leader's at `index`, where the leader
    /// has an entry of message.log_term. The reply names the last index where the logs may match.
    void refuse(const Message& message, LogIndex index);
    /// Confirms the entries up to `index`, once they are durable.
    void confirm(const Message& message, LogIndex index);
    void note_leader_commit(Time now, LogIndex committed);

    const Config& config_;
    const Condition& condition_;
    ReplicatedLog& log_;
    Outbox& outbox_;
    Probes& probes_;
    LogIndex verified_;  // the log is known to match the leader of this term up to here
    std::vector<Held> held_;
    std::optional<Incoming> incoming_;
    bool lacks_committed_ = false;  // by the last append or heartbeat of a leader
    Time up_to_date_until_;         // an election timeout after it last lacked no such entry
    std::uint64_t conflicts_ = 0;
};

}  // namespace broker::raft
