// LeaderChecks: hands what leaders send, receive and accept to the rules about it.
//
//   message_rules.h   messages when they leave: R11, R16, R18, R26; L5
//   confirmations.h   what followers confirm: R20
//   quorum_contact.h  whether they answer: R26
//   heartbeats.h      whether it asks them: L9
//   lagging_followers.h  whether it serves those that lag: L9
//   in_sync_rule.h    replicas in sync, for clients and for batches that it accepts: B19
//   relayed_sync.h    the same, as other brokers pass it on: B19
//   snapshot_transfers.h  the progress of snapshots: L9
//   producer_expiry.h  the marks of the producer clock: B10, L8
//   move_targets.h    the voters that a partition moves to: R21
//   pre_votes.h       candidates that would depose a working leader: R26
//   handovers.h       leaders that leave on purpose: R26
//   anchors.h         permanent commits: R7, R8
#pragma once

#include "broker_core/broker/node.h"
#include "sim/oracle/invariants/anchors.h"
#include "sim/oracle/invariants/confirmations.h"
#include "sim/oracle/invariants/handovers.h"
#include "sim/oracle/invariants/heartbeats.h"
#include "sim/oracle/invariants/in_sync_rule.h"
#include "sim/oracle/invariants/incoming_snapshots.h"
#include "sim/oracle/invariants/lagging_followers.h"
#include "sim/oracle/invariants/membership_rules.h"
#include "sim/oracle/invariants/message_rules.h"
#include "sim/oracle/invariants/move_targets.h"
#include "sim/oracle/invariants/partition_window.h"
#include "sim/oracle/invariants/pre_votes.h"
#include "sim/oracle/invariants/producer_expiry.h"
#include "sim/oracle/invariants/quorum_contact.h"
#include "sim/oracle/invariants/relayed_sync.h"
#include "sim/oracle/invariants/snapshot_transfers.h"

#include <cstdint>
#include <optional>

namespace brokersim {

class LeaderChecks : Checker {
public:
    LeaderChecks(const Evidence& evidence, const broker::Tuning& tuning)
        : Checker{evidence},
          confirmations_{evidence, tuning},
          contact_{evidence},
          heartbeats_{evidence, tuning},
          lagging_{evidence, tuning},
          in_sync_{evidence, tuning},
          relayed_{evidence, tuning},
          messages_{evidence, tuning},
          transfers_{evidence, tuning, lagging_},
          incoming_{evidence, tuning},
          expiry_{evidence, tuning},
          window_{evidence, tuning},
          moves_{evidence, tuning},
          pre_votes_{evidence, tuning},
          handovers_{evidence},
          anchors_{evidence, tuning.wal.durability} {}

    // Nodes are numbered from 1; times are by the monotonic clock of the node.
    /// Before the other calls for a step.
    void begin_step(std::uint32_t node, const broker::Node& state) {
        handovers_.begin_step(node, state);
    }
    void on_overdue_timer(std::uint32_t node, Duration by) { in_sync_.on_overdue_timer(node, by); }
    /// A datagram leaves the node.
    void on_datagram(std::uint32_t node, broker::BrokerId to, ByteSpan datagram, Time now);
    /// A datagram has reached the node.
    void on_heard(std::uint32_t node, const broker::DatagramReceived& datagram, Time now) {
        if (std::optional<PartitionId> const partition = datagram_partition(datagram.bytes)) {
            messages_.on_heard(*partition, broker::BrokerId{node}, datagram.from);
        }
        moves_.on_heard(node, datagram.from, now);
        relayed_.on_delivered(node, datagram.bytes, now);
    }
    /// The leader has handled a datagram of its partition.
    void on_delivered(std::uint32_t node, const broker::Replica& leader, ByteSpan datagram,
                      Time now);
    /// The leader has made a step in which its timers may have fired.
    void on_leader_step(std::uint32_t node, const broker::Replica& leader) {
        contact_.on_step(node, leader);
        handovers_.on_leader_step(node, leader);
        anchors_.on_leader_step(node, leader);
    }
    /// The event of that step was its timer.
    void on_leader_timer(std::uint32_t node, const broker::Replica& leader, Time now) {
        heartbeats_.on_timer(node, leader, now);
    }
    /// A replica that does not lead has handled a datagram.
    void on_delivered_to_follower(std::uint32_t node, const broker::Replica& replica,
                                  ByteSpan datagram, Time now);
    /// Looks for ends of leaderships among the facts of a step, before the other rules apply them.
    void before_facts(std::uint32_t node, const broker::Node& state);
    /// Looks for new leaderships, appends and answers among the facts of a step.
    void on_facts(std::uint32_t node, const broker::Node& state, const broker::Event& event,
                  const MembershipRules& members, Time now);
    /// The answer to a request leaves. payload: without its length.
    void on_answer(std::uint32_t node, const RequestTag& tag, ByteSpan payload,
                   const broker::Node& state, Time now);
    void on_down(std::uint32_t node) {
        in_sync_.on_down(node);
        relayed_.on_down(node);
        messages_.on_down(node);
        incoming_.on_down(node);
        handovers_.on_down(node);
    }

private:
    void on_appended(std::uint32_t node, const broker::Replica& leader, const broker::Fact& fact,
                     const broker::Event& event, Time now);
    /// The leader has accepted the request. Checks B11.ignored: its log orders a requested
    /// deletion.
    void on_admin(std::uint32_t node, const broker::Replica& leader,
                  const broker::AdminRequested& request);
    void on_metadata(std::uint32_t node, const RequestTag& tag, ByteSpan payload,
                     const broker::Node& state, Time now);
    /// B13.stale: a response that waited names the leader that its broker knows when it leaves.
    void check_named_leader(std::uint32_t node, PartitionId partition, std::int32_t named,
                            broker::BrokerId known);
    void on_sync_notice(std::uint32_t node, ByteSpan datagram, Time now);

    Confirmations confirmations_;
    QuorumContact contact_;
    Heartbeats heartbeats_;
    LaggingFollowers lagging_;
    InSyncRule in_sync_;
    RelayedSync relayed_;
    MessageRules messages_;
    SnapshotTransfers transfers_;
    IncomingSnapshots incoming_;
    ProducerExpiry expiry_;
    PartitionWindow window_;
    MoveTargets moves_;
    PreVotes pre_votes_;
    Handovers handovers_;
    Anchors anchors_;
    broker::raft::Received received_;
};

}  // namespace brokersim
