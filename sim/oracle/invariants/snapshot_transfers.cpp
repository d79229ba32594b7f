// Measures the progress of a transfer by the replies that reached its leader.
#include "sim/oracle/invariants/snapshot_transfers.h"

#include <fmt/core.h>

#include <utility>

namespace brokersim {
namespace {

constexpr std::uint32_t heartbeats_max = 8;  // delayed replies arrive in bursts

/// The broker has ignored Raft's limit, or else that limit is wrong in this way.
Mechanisms early_compaction(const broker::Replica& leader, Mechanism of_limit) {
    bool const is_beyond = leader.raft().log().start() > leader.raft().leadership().compactable();
    return {is_beyond ? Mechanism::compaction_passes_limit : of_limit};
}

}  // namespace

void SnapshotTransfers::on(const AnyReplyHandled& event) {
    const auto& [node, leader, reply, now] = event;
    std::tuple const key{leader.partition(), reply.term,
                         broker::Member{reply.from, reply.from_disk}};
    for (const Peer& peer : std::get<broker::raft::Leader>(leader.raft().role()).peers()) {
        if (peer.member != std::get<broker::Member>(key)) {
            continue;
        }
        if ((peer.progress.installing() || !rewinds_.empty()) && !rounds_[key].is_early(reply)) {
            check_rewind(leader, peer, reply);
        }
        if (CatchUp* const record = follow(leader, peer, now)) {
            record->heartbeats += reply.kind == MessageKind::heartbeat_reply ? 1U : 0U;
        }
    }
    if (reply.kind == MessageKind::heartbeat_reply) {
        if (auto const advance = advances_.find(key); advance != advances_.end()) {
            ++advance->second.heartbeats;
        }
    } else if (reply.kind == MessageKind::snapshot_reply &&
               reply.index == leader.raft().log().start()) {
        Advance& advance = advances_[key];
        if (reply.offset > (advance.snapshot == reply.index ? advance.bytes : 0)) {
            advance = Advance{reply.index, reply.offset, now};
        }
    }
}

void SnapshotTransfers::check_rewind(const broker::Replica& leader, const Peer& peer,
                                     const broker::raft::Message& reply) {
    constexpr std::uint32_t ignored_max = 2;  // a leader may take one for a late reply
    Key const key{leader.partition(), reply.term, peer.member};
    const broker::raft::Progress& progress = peer.progress;
    if (reply.kind == MessageKind::snapshot_reply && reply.index == progress.installs()) {
        rewinds_[key].offset = reply.offset;
        rewinds_[key].is_new = true;
    }
    auto const found = rewinds_.find(key);
    if (found == rewinds_.end()) {
        return;
    }
    Rewind& rewind = found->second;
    violations_.checked(Rule::l9);
    if (!progress.installing() || progress.chunk_offset() <= rewind.offset) {
        rewinds_.erase(found);
    } else if (reply.kind == MessageKind::heartbeat_reply && std::exchange(rewind.is_new, false) &&
               ++rewind.ignored > ignored_max) {
        violations_.by({Mechanism::snapshot_never_arrives})
            .add("L9.ignored", reply.to.value(), [&] {
                return fmt::format(
                    "n{} sends n{} the snapshot of {} from byte {} on, though it has requested "
                    "byte {} {} times",
                    reply.to.value(), reply.from.value(), topics_.label(leader.partition()),
                    progress.chunk_offset(), rewind.offset, rewind.ignored);
            });
    }
}

SnapshotTransfers::CatchUp* SnapshotTransfers::follow(const broker::Replica& leader,
                                                      const Peer& peer, Time now) {
    if (catch_ups_.empty() && !peer.progress.installing()) {
        return nullptr;
    }
    Key const key{leader.partition(), leader.raft().term(), peer.member};
    LogIndex const match = peer.progress.match();
    auto found = catch_ups_.find(key);
    if (found == catch_ups_.end()) {
        if (!peer.progress.installing()) {
            return nullptr;
        }
        found = catch_ups_.emplace(key, CatchUp{match, leader.raft().commit()}).first;
    }
    CatchUp& record = found->second;
    // A match that falls belongs to a follower that lost entries, or that joined anew.
    if (match >= record.commit || match < record.match) {
        catch_ups_.erase(found);
        return nullptr;
    }
    if (match > record.match) {
        record = CatchUp{match, record.commit, now};
    }
    record.commit = leader.raft().commit();
    return &record;
}

void SnapshotTransfers::on(const LeaderReconfigured& event) {
    const broker::Replica& leader = event.leader;
    auto const forget_removed = [&](auto& records) {
        Term const term = leader.raft().term();
        auto const end = records.lower_bound({leader.partition(), term.next(), {}});
        for (auto at = records.lower_bound({leader.partition(), term, {}}); at != end;) {
            const auto& member = std::get<broker::Member>(at->first);
            at = leader.raft().configuration().contains(member) ? std::next(at) : records.erase(at);
        }
    };
    forget_removed(advances_);
    forget_removed(catch_ups_);
    forget_removed(rewinds_);
}

void SnapshotTransfers::on(const LeaderCompacted& event) {
    const auto& [node, leader, now] = event;
    if (leader.wal().space().is_short()) {
        return;
    }
    for (const Peer& peer : std::get<broker::raft::Leader>(leader.raft().role()).peers()) {
        check_restart(node, leader, peer, now);
        check_dropped(node, leader, peer, now);
    }
}

void SnapshotTransfers::check_restart(std::uint32_t node, const broker::Replica& leader,
                                      const Peer& peer, Time now) {
    auto const found = advances_.find({leader.partition(), leader.raft().term(), peer.member});
    if (found == advances_.end()) {
        return;
    }
    const Advance& advance = found->second;
    violations_.checked(Rule::l9);
    if (peer.progress.installing() && peer.progress.installs() == advance.snapshot &&
        now - advance.at < heartbeat_ && advance.heartbeats <= heartbeats_max) {
        violations_.by(early_compaction(leader, Mechanism::snapshot_replaced));
        violations_.add("L9.restart", node, [&] {
            return fmt::format(
                "n{} replaces the snapshot of {} that n{} is receiving, and discards {} "
                "transferred bytes",
                node, topics_.label(leader.partition()), peer.member.id.value(), advance.bytes);
        });
    }
}

void SnapshotTransfers::check_dropped(std::uint32_t node, const broker::Replica& leader,
                                      const Peer& peer, Time now) {
    const CatchUp* const record = follow(leader, peer, now);
    if (record == nullptr || record->at == Time::never()) {
        return;
    }
    violations_.checked(Rule::l9);
    if (leader.raft().log().start() > record->match && now - record->at < heartbeat_ &&
        record->heartbeats <= heartbeats_max) {
        violations_.by(early_compaction(leader, Mechanism::tail_compacted));
        violations_.add("L9.dropped", node, [&] {
            return fmt::format(
                "n{} compacts {} up to {}, though n{} is catching up after a snapshot and has just "
                "confirmed {}",
                node, topics_.label(leader.partition()), leader.raft().log().start().value(),
                peer.member.id.value(), record->match.value());
        });
    }
}

}  // namespace brokersim
