// Counts the replies of a follower that bring it nothing.
#include "sim/oracle/invariants/lagging_followers.h"

#include <fmt/core.h>

#include <algorithm>

namespace brokersim {

using broker::raft::Message;

LaggingFollowers::LaggingFollowers(const Evidence& evidence, const broker::Tuning& tuning)
    : Checker{evidence},
      tuning_{tuning.raft},
      followers_(topics_.partitions().size() * topics_.brokers() * topics_.brokers()) {}

void LaggingFollowers::on(const AnyReplyHandled& event) {
    const auto& [node, leader, reply, now] = event;
    const auto& peers = std::get<broker::raft::Leader>(leader.raft().role()).peers();
    auto const peer = std::find_if(peers.begin(), peers.end(), [&](const auto& each) {
        return each.member == broker::Member{reply.from, reply.from_disk};
    });
    Follower& lagging = follower(reply.to.value(), leader.partition(), reply.from);
    if (peer == peers.end() || lagging.term != reply.term || lagging.disk != reply.from_disk ||
        logs_.has_ended(leader.partition())) {
        lagging = Follower{reply.term, reply.from_disk};
    } else if (reply.kind == MessageKind::heartbeat_reply) {
        on_heartbeat_reply(leader, reply, peer->progress, lagging);
    } else if (reply.kind == MessageKind::append_reply && reply.reject) {
        const broker::raft::Progress& progress = peer->progress;
        bool const has_unconfirmed = progress.next() > progress.match().next();
        if (progress.replicating() && has_unconfirmed && reply.index > progress.match()) {
            on_rejection(leader, reply, now, lagging);
        } else {
            lagging.gap_since = Time::never();
        }
    } else if (reply.kind == MessageKind::append_reply) {
        on_confirmation(leader, reply, peer->progress, lagging);
    }
}

void LaggingFollowers::on(const BatchAccepted& event) {
    const auto& [node, leader, index] = event;
    violations_.checked(Rule::l9);
    for (const auto& peer : std::get<broker::raft::Leader>(leader.raft().role()).peers()) {
        const broker::raft::Progress& progress = peer.progress;
        if (progress.next() == index && progress.replicating() && progress.may_send(tuning_)) {
            violations_.add("L9.unsent", node, [&] {
                return fmt::format(
                    "n{} has appended entry {} of {}, and does not send it to n{}, which waits for "
                    "it",
                    node, index.value(), topics_.label(leader.partition()), peer.member.id.value());
            });
        }
    }
}

void LaggingFollowers::on(const LeaderReconfigured& event) {
    const auto& [node, leader, members, now] = event;
    for (broker::BrokerId id{1}; id.value() <= topics_.brokers(); id = id.next()) {
        Follower& lagging = follower(node, leader.partition(), id);
        if (!leader.raft().configuration().contains({id, lagging.disk})) {
            lagging = Follower{};
        }
    }
}

void LaggingFollowers::on_confirmation(const broker::Replica& leader, const Message& reply,
                                       const broker::raft::Progress& progress, Follower& lagging) {
    bool const is_idle = progress.replicating() && progress.reading == 0 &&
                         progress.next() == progress.match().next() &&
                         progress.next() <= leader.raft().commit();
    lagging.idle_confirmations = is_idle ? lagging.idle_confirmations + 1 : 0;
    violations_.checked(Rule::l9);
    // One may be chance: the same step can commit further entries after the leader has sent.
    if (lagging.idle_confirmations > 1) {
        violations_.add("L9.idle", reply.to.value(), [&] {
            return fmt::format(
                "n{} leads {} and sends n{} nothing, though it has confirmed all entries up to {} "
                "and lacks those up to {}",
                reply.to.value(), topics_.label(leader.partition()), reply.from.value(),
                progress.match().value(), leader.raft().commit().value());
        });
    }
}

void LaggingFollowers::on_heartbeat_reply(const broker::Replica& leader, const Message& reply,
                                          const broker::raft::Progress& progress,
                                          Follower& lagging) {
    if (progress.match() == leader.raft().log().last_index() || progress.reading != 0) {
        lagging.idle_replies = 0;
        return;
    }
    if (lagging.rounds.is_early(reply)) {
        return;
    }
    // Of a full window, each reply may free the place of only one lost append.
    bool const is_full = progress.replicating() && !progress.may_send(tuning_);
    std::uint32_t const most = 4 + (is_full || lagging.was_full ? tuning_.max_inflight : 0);
    lagging.was_full = is_full || (lagging.was_full && lagging.idle_replies > 0);
    violations_.checked(Rule::l9);
    if (++lagging.idle_replies > most) {
        violations_.add("L9.starved", reply.to.value(), [&] {
            return fmt::format(
                "n{} leads {} and sends n{} none of the entries behind {}, though it has answered "
                "{} heartbeats since its last append",
                reply.to.value(), topics_.label(leader.partition()), reply.from.value(),
                progress.match().value(), lagging.idle_replies);
        });
    }
}

void LaggingFollowers::on_rejection(const broker::Replica& leader, const Message& reply, Time now,
                                    Follower& lagging) {
    if (lagging.gap != reply.hint || lagging.gap_term != reply.log_term ||
        lagging.gap_since == Time::never()) {
        lagging.gap = reply.hint;
        lagging.gap_term = reply.log_term;
        lagging.gap_since = now;
    }
    // An append that was overtaken may still close the gap, but not for so long.
    violations_.checked(Rule::l9);
    if (now - lagging.gap_since > tuning_.heartbeat * 2) {
        violations_.add("L9.gap", reply.to.value(), [&] {
            return fmt::format(
                "n{} leads {} and does not send n{} the entry behind {} again, though it has "
                "reported that gap for {} ms",
                reply.to.value(), topics_.label(leader.partition()), reply.from.value(),
                reply.hint.value(), (now - lagging.gap_since).nanoseconds() / 1'000'000);
        });
    }
}

}  // namespace brokersim
