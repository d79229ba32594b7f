// LaggingFollowers: a leader serves a follower that lacks entries. Checks parts of L9.
//
// The bound of sim/world/catch_up_rule.h needs seconds without faults. These rules count the
// replies that reach the leader instead, so no fault delays or excuses them:
//   starved  a follower that lags and answers heartbeats gets entries, a probe or a snapshot
//   gap      a leader does not go on pipelining behind a gap that the follower keeps reporting
//   idle     the leader keeps an append in flight while the follower lacks committed entries
//   unsent   new entries leave in the step that appends them, if the follower's window has room
#pragma once

#include "broker_core/broker/node.h"
#include "sim/oracle/invariants/checker.h"
#include "sim/oracle/invariants/heartbeat_rounds.h"

#include <cstdint>
#include <optional>
#include <vector>

namespace brokersim {

class LaggingFollowers : Checker {
public:
    LaggingFollowers(const Evidence& evidence, const broker::Tuning& tuning);

    void on(const AnyReplyHandled& event);
    void on(const BatchAccepted& event);
    void on(const LeaderReconfigured& event);
    void on(const PayloadSent& event) {
        const broker::raft::Message& sent = event.sent.message;
        Follower& lagging = follower(sent.from.value(), event.partition, sent.to);
        lagging.idle_replies = 0;
        lagging.rounds = {};
    }
    void on(const MessageSent<MessageKind::heartbeat>& event) {
        follower(event.node, event.partition, event.message.to).rounds.on_heartbeat(event.message);
    }

private:
    struct Follower {
        Term term;
        broker::DiskUuid disk;  // of its last reply
        HeartbeatRounds rounds = {};
        std::uint32_t idle_replies = 0;        // to the heartbeats since the leader served it
        bool was_full = false;                 // its window, at one of these
        std::uint32_t idle_confirmations = 0;  // in a row, after which nothing was in flight
        LogIndex gap;                          // the hint of its last rejection
        Term gap_term;  // of its entry there, which a conflicting append replaces
        Time gap_since = Time::never();
    };

    [[nodiscard]] std::size_t place_of(std::uint32_t node, PartitionId partition,
                                       broker::BrokerId id) const {
        std::size_t const leader = partition.value() * topics_.brokers() + node - 1;
        return leader * topics_.brokers() + id.value() - 1;
    }
    Follower& follower(std::uint32_t node, PartitionId partition, broker::BrokerId id) {
        return followers_[place_of(node, partition, id)];
    }
    void on_heartbeat_reply(const broker::Replica& leader, const broker::raft::Message& reply,
                            const broker::raft::Progress& progress, Follower& lagging);
    void on_confirmation(const broker::Replica& leader, const broker::raft::Message& reply,
                         const broker::raft::Progress& progress, Follower& lagging);
    void on_rejection(const broker::Replica& leader, const broker::raft::Message& reply, Time now,
                      Follower& lagging);

    broker::RaftTuning tuning_;
    std::vector<Follower> followers_;
};

}  // namespace brokersim
