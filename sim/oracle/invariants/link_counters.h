// LinkCounters: counts what a leader sends each follower, for the budgets of L5 and L9.
#pragma once

#include "sim/oracle/datagram_partition.h"
#include "sim/oracle/invariants/checker.h"

namespace brokersim {

class LinkCounters : Checker {
public:
    using Checker::Checker;

    template <MessageKind kind>
    void on(const MessageSent<kind>& e) {
        Link& link = link_of(e.node, e.model.id, e.message.to);
        link.sent_at = e.now;
        if constexpr (kind == MessageKind::heartbeat) {
            link.first_round = std::min(link.first_round, e.message.round);
        } else if constexpr (kind == MessageKind::append || kind == MessageKind::snapshot) {
            link.first_round = UINT64_MAX;
            link.unserved_replies = 0;
            count_bytes(e, link);
        }
    }

    /// The receiver's role does not matter: a leader may send appends and step down in one step.
    void on(const DatagramArrived& e) {
        if (std::optional<PartitionId> const partition = datagram_partition(e.datagram.bytes)) {
            link_of(e.node, *partition, e.datagram.from).unanswered_bytes = 0;
        }
    }

    /// A heartbeat that left before the last payload says nothing about it, and a leader that reads
    /// entries from its disk serves the follower already.
    void on(const ReplyHandled<MessageKind::heartbeat_reply>& e) {
        Link& link = link_of(e.node, e.model.id, e.reply.from);
        const broker::raft::Peer* const peer = peer_of(e, e.from());
        if (peer == nullptr || peer->progress.match() == e.log().last_index() ||
            peer->progress.reading != 0) {
            link.unserved_replies = 0;
        } else if (e.reply.round >= link.first_round) {
            charge(budgets::unserved_replies, ++link.unserved_replies, e);
        }
    }

    /// Pauses and late timers delay heartbeats legally. So this measures the silence up to the last
    /// step in which the timer fired, whose messages have left by now.
    void on(const LeaderStepped& e) {
        if (!e.by_timer) {
            return;
        }
        Tenure& tenure = tenures_[e];
        if (tenure.term != e.raft().term() || tenure.changed != e.log().changed_at()) {
            tenure = {e.raft().term(), e.log().changed_at(), e.now, e.now};
        }
        Time const fired_at = std::exchange(tenure.fired_at, e.now);
        for (const broker::raft::Peer& peer : e.leader().peers()) {
            if (peer.member.id.value() != e.node) {
                Time const sent_at = link_of(e.node, e.model.id, peer.member.id).sent_at;
                charge(budgets::silence_ms,
                       budgets::milliseconds(fired_at - std::max(tenure.since, sent_at)), e);
            }
        }
    }

private:
    struct Link {
        Time sent_at;
        std::uint64_t first_round = UINT64_MAX;  // of the heartbeats since the last payload
        std::uint64_t unserved_replies = 0;      // to these
        std::uint64_t unanswered_bytes = 0;
        /// A new term, configuration or disk opens a new window.
        std::tuple<Term, LogIndex, broker::DiskUuid> window;
    };
    /// A leadership with one configuration.
    struct Tenure {
        Term term;
        LogIndex changed;
        Time since;
        Time fired_at;
    };

    Link& link_of(std::uint32_t node, PartitionId partition, broker::BrokerId to) {
        std::size_t const brokers = topics_.brokers();
        return links_.at((partition.value() * brokers + node - 1) * brokers + to.value() - 1);
    }

    void count_bytes(const AtMessage& e, Link& link) {
        charge(budgets::chunk_bytes, e.content.chunk.size(), e);
        if (e.content.entries.empty()) {
            return;
        }
        std::uint64_t bytes = 0;
        for (const broker::raft::EntryView& entry : e.content.entries) {
            bytes += entry.payload.size();
        }
        charge(budgets::append_bytes, bytes - e.content.entries.back().payload.size(), e);
        std::tuple const window{e.message.term, e.log().changed_at(), e.message.to_disk};
        if (std::exchange(link.window, window) != window) {
            link.unanswered_bytes = 0;
        }
        charge(budgets::window_bytes, link.unanswered_bytes, e);
        link.unanswered_bytes += bytes;
    }

    std::vector<Link> links_{model_.partitions.size() * topics_.brokers() * topics_.brokers()};
    PerReplica<Tenure> tenures_{topics_};
};

}  // namespace brokersim
