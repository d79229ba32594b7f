// MessageRules: what must be true of a Raft message when it leaves its broker. Checks R11, R16 of
// messages between brokers, R18, and R26 of votes and transfers.
#pragma once

#include "broker_core/broker/replica.h"
#include "broker_core/raft/message.h"
#include "sim/oracle/invariants/checker.h"
#include "sim/oracle/invariants/memberships.h"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

namespace brokersim {

class MessageRules : Checker {
public:
    explicit MessageRules(const Evidence& evidence);

    void on(const AnyMessageSent& event);
    void on(const GarbageSent& event);
    void on(const DeletionReported& event);
    void on(const MessageHandled<MessageKind::vote>& event);
    void on(const MessageHandled<MessageKind::vote_reply>& event);
    void on(const SteppingDown& event);
    /// The node may not have stored the term in which it stepped down.
    void on(const ProcessEnded& event);
    void on(const BecameLeader& event);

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
    [[nodiscard]] bool may_lead(const broker::Member& leader, const broker::Replica& replica) const;
    /// The end of the log in the node's memory.
    [[nodiscard]] LossLedger::EntryKey last_entry(std::uint32_t node, PartitionId partition) const;
    /// Whether the node that is told to campaign stores the last entry of the leader that tells it.
    [[nodiscard]] bool may_take_over(std::uint32_t leader, PartitionId partition,
                                     const broker::raft::Message& timeout_now) const;
    void watch_election(std::uint32_t node, PartitionId partition,
                        const broker::raft::Message& message, const FoldedLog& log);

    Memberships members_;
    std::vector<Elections> elections_;  // by partition
};

}  // namespace brokersim
