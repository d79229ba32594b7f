// MessageRules: a Raft message promises only what its sender has stored (R16), and the messages of
// a term's leader come from one node (R18).
#pragma once

#include "sim/oracle/invariants/checker.h"

#include <map>

namespace brokersim {

class MessageRules : Checker {
public:
    using Checker::Checker;

    void on(const GarbageSent& e) {
        require("R16", false, e.node, "sent a datagram that cannot be decoded");
    }
    void on(const DeletionReported& e) {
        require("R16.deletion", false, e.node, "reports {} as deleted, but it exists",
                e.model.name);
    }

    template <MessageKind kind>
    void on(const MessageSent<kind>& e) {
        using enum MessageKind;
        const broker::raft::Message& message = e.message;
        HardState const durable = disks_.hard_state(e.node, e.model.id);
        const FoldedLog& stored = disks_.stored_log(e.node, e.model.id);
        auto const promise = [&](RuleId id, bool holds, const char* what) {
            require(id, holds, e.about(message.index),
                    "sent {} to {} for {} in term {} (index {}); stored there: term {}, vote {}, "
                    "log to {}",
                    what, message.to, e.model.name, message.term, message.index, durable.term,
                    durable.vote, stored.last_index());
        };
        // A pre-vote names a term that no node has yet, and the reply that grants it repeats it.
        if (kind != pre_vote && (kind != pre_vote_reply || message.reject)) {
            promise("R16.term", message.term <= durable.term, "a term that is not durable");
        }
        if (kind == vote_reply && !message.reject) {
            promise("R16.vote", durable.term == message.term && durable.vote == message.to,
                    "a vote that is not durable");
        } else if (kind == append_reply && !message.reject) {
            promise("R16.append", has_entry(stored, e), "an append success that is not stored");
        } else if (kind == heartbeat_reply) {  // by it, leaders decide what no power loss can undo
            promise("R16.synced", has_entry(disks_.durable_log(e.node, e.model.id), e),
                    "the end of its log, which is not synced,");
        } else if (kind == vote || kind == pre_vote) {
            const Link* const last = stored.at(message.index);
            promise("R16.candidacy", (last == nullptr ? Term{} : last->term) == message.log_term,
                    "a vote request whose last entry is not stored");
        } else if (kind == append || kind == heartbeat || kind == snapshot || kind == timeout_now) {
            std::uint32_t const leader =
                leaders_[e.model.id.value()].try_emplace(message.term, e.node).first->second;
            require("R18", leader == e.node && message.from.value() == e.node, e.node,
                    "sends messages as the leader of term {} of {}; that leader is n{}",
                    message.term, e.model.name, leader);
        }
    }

private:
    /// Whether the disk has the entry that the message names, as the sender's log has it.
    static bool has_entry(const FoldedLog& disk, const AtMessage& e) {
        const EntryInfo* const own = e.log().at(e.message.index);
        return own != nullptr ? disk.holds(e.message.index, own->chain)
                              : e.message.index == LogIndex{};
    }

    std::vector<std::map<Term, std::uint32_t>> leaders_{model_.partitions.size()};
};

}  // namespace brokersim
