// SnapshotTransfers: a leader finishes a transfer that makes progress, and keeps the entries that
// follow it. Checks L9.restart, L9.dropped and L9.ignored.
//
// A compaction replaces the snapshot that a follower is receiving, so the transfer starts over.
// Under steady writes it may never end, but the time bound of L9 shows that only in long calm
// phases. These rules see the first restart, and the first compaction that overtakes a follower
// between its snapshot and the commit index. A leader may abandon a follower that has stalled, and
// may compact at any time if its disk is full.
//
// A follower that has lost its chunks requests an earlier one. A leader that ignores this stalls
// the transfer until a compaction replaces the snapshot, which an idle partition soon does.
#pragma once

#include "broker_core/broker/replica.h"
#include "sim/oracle/invariants/checker.h"
#include "sim/oracle/invariants/heartbeat_rounds.h"

#include <cstdint>
#include <map>
#include <tuple>

namespace brokersim {

class SnapshotTransfers : Checker {
public:
    SnapshotTransfers(const Evidence& evidence, const broker::Tuning& tuning)
        : Checker{evidence}, heartbeat_{tuning.raft.heartbeat} {}

    void on(const MessageSent<MessageKind::snapshot>& event) { rounds_[key_of(event)] = {}; }
    void on(const MessageSent<MessageKind::heartbeat>& event) {
        if (auto const rounds = rounds_.find(key_of(event)); rounds != rounds_.end()) {
            rounds->second.on_heartbeat(event.message);
        }
    }
    void on(const AnyReplyHandled& event);
    /// A new configuration may have removed members. The leader forgets their progress, so one
    /// that joins again in the same term is not catching up after a snapshot.
    void on(const LeaderReconfigured& event);
    void on(const LeaderCompacted& event);

private:
    /// The last reply in which the follower had more of a snapshot than before.
    struct Advance {
        LogIndex snapshot;
        std::uint64_t bytes = 0;
        Time at;
        std::uint32_t heartbeats = 0;  // that the follower has answered since
    };

    /// A follower that needed a snapshot, and has not reached the commit index since.
    struct CatchUp {
        LogIndex match;
        LogIndex commit;               // of the leader, at the last look
        Time at = Time::never();       // when match last grew
        std::uint32_t heartbeats = 0;  // that the follower has answered since
    };
    /// A follower has requested a chunk before the one that its leader sends. Only heartbeats that
    /// left after the last chunk count.
    struct Rewind {
        std::uint64_t offset = 0;
        bool is_new = false;        // no heartbeat was answered since the last such request
        std::uint32_t ignored = 0;  // requests in a row, each with a heartbeat behind it
    };
    using Key = std::tuple<PartitionId, Term, broker::Member>;
    using Peer = broker::raft::Peer;

    static Key key_of(const AnyMessageSent& sent) {
        return {sent.partition, sent.message.term, {sent.message.to, sent.message.to_disk}};
    }
    /// Updates the record of the peer; nullptr if it is not catching up.
    CatchUp* follow(const broker::Replica& leader, const Peer& peer, Time now);
    void check_rewind(const broker::Replica& leader, const Peer& peer,
                      const broker::raft::Message& reply);
    void check_restart(std::uint32_t node, const broker::Replica& leader, const Peer& peer,
                       Time now);
    void check_dropped(std::uint32_t node, const broker::Replica& leader, const Peer& peer,
                       Time now);

    Duration heartbeat_;
    std::map<Key, Advance> advances_;
    std::map<Key, CatchUp> catch_ups_;
    std::map<Key, Rewind> rewinds_;
    std::map<Key, HeartbeatRounds> rounds_;  // since the last chunk
};

}  // namespace brokersim
