// VoteRules: which candidate gets a vote (R11), and which one may lead (R26).
#pragma once

#include "sim/oracle/invariants/checker.h"

#include <map>

namespace brokersim {

class VoteRules : Checker {
public:
    using Checker::Checker;

    void on(const MessageSent<MessageKind::pre_vote>& e) { asked_in(e) = e.message.term; }
    void on(const MessageSent<MessageKind::vote>& e) {
        asked_in(e) = e.message.term;
        candidacies_[{e.model.id, e.message.term, e.node}].log =
            LogEnd{e.message.log_term, e.message.index};
    }

    void on(const MessageHandled<MessageKind::vote>& e) {
        const broker::raft::Raft& raft = e.raft();
        const broker::raft::Message& request = e.message;
        if (member(e.node) == broker::Member{request.to, request.to_disk} &&
            raft.term() == request.term && raft.ballot().can_vote() &&
            raft.ballot().vote() == broker::BrokerId{} && raft.leader() == broker::BrokerId{}) {
            LogEnd const own{raft.log().last_term(), raft.log().last_index()};
            require("R11.refused", LogEnd{request.log_term, request.index} < own, e.node,
                    "has no vote in term {} of {} and refuses it to {}, whose log ends with {} of "
                    "term {}, not before its own ({} of term {})",
                    request.term, e.model.name, request.from, request.index, request.log_term,
                    own.second, own.first);
        }
    }

    void on(const MessageSent<MessageKind::vote_reply>& e) {
        const broker::raft::Message& vote = e.message;
        if (vote.reject) {
            return;
        }
        Candidacy& candidacy = candidacies_[{e.model.id, vote.term, vote.to.value()}];
        candidacy.votes.push_back({vote.from, vote.from_disk});
        const FoldedLog& stored = disks_.stored_log(e.node, e.model.id);
        const Link* const last = stored.at(stored.last_index());
        LogEnd const own{last == nullptr ? Term{} : last->term, stored.last_index()};
        // Entries from a leader of the same term came after the vote.
        require("R11", own.first >= vote.term || candidacy.log >= own, e.node,
                "voted in term {} of {} for {}, whose log ends before its own ({} of term {})",
                vote.term, e.model.name, vote.to, own.second, own.first);
    }

    void on(const BecameLeader& e) {
        Term const term = e.raft().term();
        require("R26", may_be_voter(e), e.node, "leads {} in term {} and is no voter", e.model.name,
                term);
        const std::vector<broker::Member>& votes = candidacies_[{e.model.id, term, e.node}].votes;
        auto const has_voted = [&](const broker::Member& voter) {
            return voter == member(e.node) || broker::raft::is_among(votes, voter);
        };
        require("R26.votes", has_quorum(e.raft().configuration(), has_voted), e.node,
                "leads {} in term {} with the votes of {} others, no quorum", e.model.name, term,
                votes.size());
    }

private:
    using LogEnd = std::pair<Term, LogIndex>;
    struct Candidacy {
        std::optional<LogEnd> log;  // by its request
        std::vector<broker::Member> votes;
    };

    Term& asked_in(const AtMessage& e) { return asked_in_[{e.model.id, e.to()}]; }

    /// Whether some broker may take the new leader for a voter: by the last two configurations of
    /// its log, by a later one of any log, or as a candidate that has since asked for its vote.
    [[nodiscard]] bool may_be_voter(const AtReplica& e) const {
        broker::Member const self = member(e.node);
        LogIndex const changed = e.log().changed_at();
        auto const named = e.model.named_voters.find(self);
        auto const asked = asked_in_.find({e.model.id, self});
        return e.log().any_members_since(
                   changed == LogIndex{} ? changed : changed.previous(),
                   [&](const Configuration& members) { return members.is_voter(self); }) ||
               (named != e.model.named_voters.end() && named->second > changed) ||
               (asked != asked_in_.end() && asked->second >= e.log()[changed].term);
    }

    std::map<std::tuple<PartitionId, Term, std::uint32_t>, Candidacy> candidacies_;
    std::map<std::pair<PartitionId, broker::Member>, Term> asked_in_;  // by the last candidate
};

}  // namespace brokersim
