// CalmTransfers: a transfer of leadership succeeds if nothing disturbs it. Checks R26.refused.
//
// The rule needs no deadline. It follows the election that a successor begins at its leader's word,
// and judges once that has come to rest: every request for a vote and every reply has arrived, and
// no voter waits for its disk. A lost or late message, a crash or a rival thus excuses the
// transfer.
#pragma once

#include "sim/oracle/datagram_partition.h"
#include "sim/oracle/invariants/checker.h"

#include <map>
#include <set>

namespace brokersim {

class CalmTransfers : Checker {
public:
    using Checker::Checker;

    void on(const MessageHandled<MessageKind::timeout_now>& e) {
        const Configuration& members = e.raft().configuration();
        if (followed_in_[e] == e.message.term && !members.joint() &&
            members.is_voter(member(e.node)) && e.log().last().term == e.message.term &&
            !std::holds_alternative<broker::raft::Follower>(e.raft().role())) {
            elections_[e.model.id] = {e.node, e.message.term, e.log().last_index(), members.voters,
                                      is_candidate(e)};
        }
    }

    void on(const ReplicaStepped& e) {
        bool const follows = !e.replica.leads() && e.raft().leader() != broker::BrokerId{};
        followed_in_[e] = follows ? e.raft().term() : Term{};
        if (!elections_.empty()) [[unlikely]] {
            follow(e);
        }
    }

    template <MessageKind kind>
        requires(kind == MessageKind::pre_vote || kind == MessageKind::pre_vote_reply ||
                 kind == MessageKind::vote || kind == MessageKind::vote_reply)
    void on(const MessageSent<kind>& e) {
        if (auto const election = elections_.find(e.model.id); election != elections_.end()) {
            election->second.on_the_way.insert(name_of(e.message));
        }
    }

    void on(const DatagramArrived& e) {
        if (!elections_.empty()) [[unlikely]] {
            note_arrival(e.datagram.bytes);
        }
    }

    /// The messages of the step before have left by now.
    void on(const StepBegan& e) {
        if (!elections_.empty()) [[unlikely]] {
            judge(e);
        }
    }

    void on(const ProcessEnded& e) {
        followed_in_.reset(e.node);
        elections_.clear();
    }

private:
    using MessageName = std::tuple<MessageKind, Term, broker::BrokerId, broker::BrokerId, bool>;
    struct Election {
        std::uint32_t successor = 0;
        Term term;      // of its leader
        LogIndex last;  // of the successor's log
        std::vector<broker::Member> voters;
        bool was_candidate = false;  // the successor, when it began
        std::set<broker::Member> at_rest = {};
        std::set<MessageName> on_the_way = {};
    };

    static bool is_candidate(const AtReplica& e) {
        return std::holds_alternative<broker::raft::Candidate>(e.raft().role());
    }
    static MessageName name_of(const broker::raft::Message& message) {
        return {message.kind, message.term, message.from, message.to, message.reject};
    }

    [[gnu::noinline]] void follow(const AtReplica& e) {
        auto const found = elections_.find(e.model.id);
        if (found == elections_.end()) {
            return;
        }
        Election& election = found->second;
        HardState const state = e.raft().ballot().hard_state();
        bool const is_successor = e.node == election.successor;
        bool const has_rival = state.term > election.term.next() ||
                               (state.term > election.term && state.vote != broker::BrokerId{} &&
                                state.vote.value() != election.successor);
        // A voter with a longer log may refuse its vote, and a candidate's timer may expire.
        if (has_rival || !e.raft().ballot().can_vote() || e.replica.records().ending() ||
            e.log().last_index() > election.last ||
            (is_successor && (e.replica.leads() || e.log().last_index() < election.last ||
                              (election.was_candidate && !is_candidate(e))))) {
            elections_.erase(found);
            return;
        }
        const broker::wal::Wal& log = e.replica.wal();
        if (state.term >= election.term && log.hard_state().is_current_durable() &&
            log.progress().flushed() == e.log().last_index() && !log.is_short_of_space()) {
            election.at_rest.insert(member(e.node));
        } else {
            election.at_rest.erase(member(e.node));
        }
    }

    [[gnu::noinline]] void note_arrival(ByteSpan datagram) {
        auto const found =
            elections_.find(datagram_partition(datagram).value_or(broker::no_partition));
        if (found != elections_.end() &&
            broker::raft::decode(datagram.subspan(broker::datagram_header_bytes), received_)) {
            found->second.on_the_way.erase(name_of(received_.message));
        }
    }

    [[gnu::noinline]] void judge(const AtBroker& e) {
        std::erase_if(elections_, [&](const auto& one) {
            const auto& [partition, election] = one;
            if (e.broker.state() > broker::NodeState::handover || model_[partition].has_ended) {
                return true;  // that broker no longer reads its messages
            }
            if (const broker::Replica* const replica = e.broker.replica(partition);
                (replica == nullptr || !replica->serving()) &&
                std::ranges::contains(election.voters, member(e.node))) {
                return true;  // a voter drops its messages until it has recovered its log
            }
            auto const rests = [&](const auto& voter) { return election.at_rest.contains(voter); };
            bool const is_over =
                election.on_the_way.empty() && std::ranges::all_of(election.voters, rests);
            require("R26.refused", !is_over, election.successor,
                    "does not lead {}, though its leader of term {} told it to campaign, and "
                    "nothing disturbed that election",
                    model_[partition].name, election.term);
            return is_over;
        });
    }

    PerReplica<Term> followed_in_{topics_};  // after its last step; 0: it followed no leader
    std::map<PartitionId, Election> elections_;
    broker::raft::Received received_;
};

}  // namespace brokersim
