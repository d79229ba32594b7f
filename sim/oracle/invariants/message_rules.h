// MessageRules: what must be true of a Raft message when it leaves its broker. Checks R11, R16 of
// messages between brokers, R18, and R26 of votes and transfers.
#pragma once

#include "broker_core/broker/notice.h"
#include "broker_core/broker/replica.h"
#include "broker_core/raft/message.h"
#include "sim/oracle/invariants/append_bytes.h"
#include "sim/oracle/invariants/checker.h"
#include "sim/oracle/invariants/memberships.h"
#include "sim/oracle/invariants/repeated_appends.h"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

namespace brokersim {

/// The partition of a datagram between brokers; nothing if it is too short to name one.
inline std::optional<PartitionId> datagram_partition(ByteSpan datagram) {
    constexpr std::size_t partition_at = 8;
    if (datagram.size() < broker::datagram_header_bytes) {
        return std::nullopt;
    }
    PartitionId const partition{broker::load_le<std::uint32_t>(datagram.data() + partition_at)};
    return partition == broker::no_partition ? std::nullopt : std::optional{partition};
}

class MessageRules : Checker {
public:
    MessageRules(const Evidence& evidence, const broker::Tuning& tuning);

    /// A datagram leaves `node` (from 1). now: by its monotonic clock. Returns its Raft message,
    /// which is valid until the next call; nullptr if the rules have decoded none.
    const broker::raft::Message* on_datagram(std::uint32_t node, ByteSpan datagram, Time now);
    /// A message about the partition has reached a broker.
    void on_heard(PartitionId partition, broker::BrokerId receiver, broker::BrokerId sender) {
        bytes_.on_heard(partition, receiver, sender);
    }
    /// The leader has handled this reply to one of its appends.
    void on_append_reply(const broker::Replica& leader, const broker::raft::Message& reply,
                         Time now) {
        appends_.on_reply(leader.partition(), reply, leader.wal().progress().stored(), now);
    }
    /// The same for a reply of an earlier term.
    void on_late_append_reply(PartitionId partition, const broker::raft::Message& reply) {
        appends_.on_late_reply(partition, reply);
    }
    /// The node, which does not lead, has handled a candidate's request for its vote.
    void on_vote_request(std::uint32_t node, const broker::Replica& voter,
                         const broker::raft::Message& request);
    /// The node, which does not lead, has handled a vote.
    void on_vote_reply(std::uint32_t node, const broker::Replica& candidate,
                       const broker::raft::Message& reply);
    /// The node ends a leadership in this step; its log is still as the step before left it.
    void on_stepping_down(std::uint32_t node, const broker::Fact& fact);
    /// The process of the node is gone. It may not have stored the term in which it stepped down.
    void on_down(std::uint32_t node);
    /// The node leads a new term; the votes for it have left their voters. named: the last place at
    /// which a configuration in any log names it a voter.
    void on_leader(std::uint32_t node, const broker::Replica& replica, LogIndex named);

private:
    /// The last entry that a leader had when it stepped down.
    struct LedLog {
        Term stepped_down_in;
        LossLedger::EntryKey last;
    };
    struct Elections {
        /// What each candidate of a term said of its log: term and index of its last entry.
        std::map<std::pair<Term, std::uint32_t>, std::pair<Term, LogIndex>> candidates;
        std::map<Term, std::uint32_t> sources;  // the node that sent messages as its leader
        std::pair<Term, std::uint32_t> last_source{Term{UINT64_MAX}, 0};  // the row used last
        std::map<std::pair<Term, std::uint32_t>, std::vector<broker::Member>> votes;  // granted
        std::set<std::pair<Term, std::uint32_t>> got_late_votes;  // candidates, of earlier terms
        std::map<broker::Member, Term> asked;  // for its vote; by the last candidate
        std::map<std::uint32_t, LedLog> led;   // by each node that has stepped down
    };
    /// Whether some broker may take the new leader for a voter.
    [[nodiscard]] bool may_lead(const broker::Member& leader, const broker::Replica& replica,
                                LogIndex named) const;
    /// The end of the log in the node's memory.
    [[nodiscard]] LossLedger::EntryKey last_entry(std::uint32_t node, PartitionId partition) const;
    /// Whether the node that is told to campaign stores the last entry of the leader that tells it.
    [[nodiscard]] bool may_take_over(std::uint32_t leader, PartitionId partition,
                                     const broker::raft::Message& timeout_now) const;
    void watch_election(std::uint32_t node, PartitionId partition,
                        const broker::raft::Message& message, const FoldedLog& log);

    Memberships members_;
    RepeatedAppends appends_;
    AppendBytes bytes_;
    broker::raft::Received received_;
    std::vector<Elections> elections_;  // by partition
};

}  // namespace brokersim
