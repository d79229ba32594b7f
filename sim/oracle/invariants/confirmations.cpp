// The commit rule, by what was delivered.
#include "sim/oracle/invariants/confirmations.h"

#include <fmt/core.h>

#include <algorithm>

namespace brokersim {

Confirmations::Confirmations(const Evidence& evidence, const broker::Tuning& tuning)
    : Checker{evidence},
      is_on_{tuning.wal.durability == broker::Durability::fsync},
      leaderships_{topics_} {}

void Confirmations::on(const ReplyHandled<MessageKind::append_reply>& event) {
    const auto& [node, replica, reply, now] = event;
    if (!is_on_ || replica.records().ending() || losses_.silently_exceeded()) {
        return;
    }
    const broker::raft::Raft& leader = replica.raft();
    broker::Member const self{broker::BrokerId{node}, truth_.disk_of(node)};
    Leadership& leadership = leaderships_.at(node, replica.partition());
    if (leadership.term != leader.term()) {
        leadership = Leadership{leader.term(), {}};
    }
    broker::Member const from{reply.from, reply.from_disk};
    if (!leader.configuration().contains(from)) {
        return;  // the leader need not remember what others confirm
    }
    Follower& follower = row_of(leadership.followers, from);
    if (reply.reject) {
        follower.confirmed = LogIndex{};  // it may have lost what it confirmed
        return;
    }
    follower.confirmed = std::max(follower.confirmed, reply.index);
    LogIndex const confirmed = follower.confirmed;
    violations_.checked(Rule::r20);
    if (confirmed <= leader.commit()) {
        return;
    }
    auto const has = [&](const broker::Member& member) {
        return member == self || row_of(leadership.followers, member).confirmed >= confirmed;
    };
    const EntryInfo* const entry = logs_.memory(node, replica.partition()).at(confirmed);
    bool const is_own = entry != nullptr && entry->term == leader.term();
    if (is_own && leader.stable() >= confirmed && leader.configuration().is_quorum(has)) {
        violations_.about(replica.partition(), confirmed).add("R20.confirmed", node, [&] {
            return fmt::format(
                "n{} leads {} in term {} with commit index {}; a quorum has confirmed {} to it",
                node, topics_.label(replica.partition()), leader.term().value(),
                leader.commit().value(), confirmed.value());
        });
    }
}

}  // namespace brokersim
