// Measures the progress of a transfer by the replies that reached its leader.
#include "sim/oracle/invariants/snapshot_transfers.h"

#include <fmt/core.h>

namespace brokersim {

void SnapshotTransfers::on_reply(const broker::Replica& leader, const broker::raft::Message& reply,
                                 Time now) {
    using broker::raft::MessageKind;
    std::tuple const key{leader.partition(), reply.term,
                         broker::Member{reply.from, reply.from_disk}};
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

void SnapshotTransfers::on_compacted(std::uint32_t node, const broker::Replica& leader, Time now) {
    constexpr std::uint32_t heartbeats_max = 8;  // delayed replies arrive in bursts
    if (leader.wal().short_of_space()) {
        return;
    }
    for (const auto& peer : std::get<broker::raft::Leader>(leader.raft().role()).peers) {
        auto const found = advances_.find({leader.partition(), leader.raft().term(), peer.member});
        if (found == advances_.end()) {
            continue;
        }
        const Advance& advance = found->second;
        violations_.checked(Rule::l9);
        if (peer.progress.installing() && peer.progress.installs() == advance.snapshot &&
            now - advance.at < heartbeat_ && advance.heartbeats <= heartbeats_max) {
            violations_.add("L9.restart", node, [&] {
                return fmt::format(
                    "n{} replaces the snapshot of {} that n{} is receiving, and discards {} "
                    "transferred bytes",
                    node, topics_.label(leader.partition()), peer.member.id.value(), advance.bytes);
            });
        }
    }
}

}  // namespace brokersim
