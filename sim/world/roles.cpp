// Roles of hosts in a partition, and the work that a host is doing: what fault targets and armed
// faults ask for.
#include "sim/world/cluster.h"

#include <algorithm>

namespace brokersim {
namespace {

using broker::raft::Raft;

/// Whether `holds` is true of a serving replica of the host; only a step of that replica may make
/// it true. idle_after: the last step of the host after which there was none. An armed fault asks
/// after every step, so the replicas outside this step are usually known to be idle.
template <class Holds>
bool any_replica(const broker::Topics& topics, const Host& host, std::uint64_t& idle_after,
                 Holds holds) {
    auto const has_work = [&](broker::PartitionId partition) {
        const broker::Replica* const replica = host.serving(partition);
        return replica != nullptr && holds(*replica);
    };
    if (std::ranges::any_of(host.node()->stepped(), has_work) ||
        (idle_after + 1 < host.activity.steps &&
         std::ranges::any_of(topics.partitions(), has_work, &broker::PartitionInfo::id))) {
        return true;
    }
    idle_after = host.activity.steps;
    return false;
}

template <class Holds>
bool any_peer(const Raft& raft, Holds holds) {
    const auto* const leader = std::get_if<broker::raft::Leader>(&raft.role());
    return leader != nullptr && std::any_of(leader->peers.begin(), leader->peers.end(), holds);
}

}  // namespace

std::vector<std::uint32_t> Cluster::hosts_in_role(TargetKind role, std::uint32_t partition) const {
    std::vector<std::uint32_t> hosts;
    if (role == TargetKind::tiebreaker || role == TargetKind::former_leader) {
        const PastRoles::OfPartition& past = past_roles_.of(partition);
        std::optional<std::uint32_t> const host =
            role == TargetKind::tiebreaker ? past.tiebreaker : past.former_leader;
        if (host) {
            hosts.push_back(*host);
        }
        return hosts;
    }
    std::optional<PartitionView> const view =
        role == TargetKind::candidate ? std::nullopt : partition_view(partition);
    std::optional<broker::LogIndex> furthest_behind;
    for (const Host& host : hosts_) {
        const broker::Replica* const replica = host.serving(broker::PartitionId{partition});
        if (replica == nullptr) {
            continue;
        }
        const Raft& raft = replica->raft();
        std::uint32_t const index = host.index();
        broker::Member const self = member(index);
        if (role == TargetKind::candidate) {
            if (std::holds_alternative<broker::raft::Candidate>(raft.role()) ||
                std::holds_alternative<broker::raft::PreCandidate>(raft.role())) {
                hosts.push_back(index);
            }
        } else if (role == TargetKind::learner) {
            if (view && view->members.contains(self) && !view->members.is_voter(self)) {
                hosts.push_back(index);
            }
        } else if (view && view->leader != index && view->members.is_voter(self)) {
            broker::LogIndex const last = raft.log().last_index();
            if (!furthest_behind || last < *furthest_behind) {
                furthest_behind = last;
                hosts = {index};
            }
        }
    }
    return hosts;
}

[[gnu::flatten]] bool Cluster::in_flight(std::uint32_t index, ArmOn work) const {
    const Host& host = hosts_[index];
    if (!host.up()) {
        return false;
    }
    auto const any = [&](auto holds) {
        return any_replica(setting_.topics, host,
                           idle_after_[index][static_cast<std::size_t>(work)], holds);
    };
    switch (work) {
        case ArmOn::io_submit:
        case ArmOn::io_done:
        case ArmOn::write:
            return host.disk->operations().write_in_flight();
        case ArmOn::sync:
            return host.disk->operations().sync_in_flight();
        case ArmOn::group_window:
            return any(
                [](const broker::Replica& replica) { return replica.wal().has_open_group(); });
        case ArmOn::queued_request:
            return host.node()->admitted_bytes() > 0;
        case ArmOn::recovery:
            return !host.node()->serving();
        case ArmOn::unsent_ack:
            return any([](const broker::Replica& replica) {
                const Raft& raft = replica.raft();
                return raft.is_leader() && raft.uncommitted_bytes() > 0 &&
                       raft.stable() > raft.commit();
            });
        case ArmOn::replication:
            return any([](const broker::Replica& replica) {
                const Raft& raft = replica.raft();
                return any_peer(raft, [&](const broker::raft::Leader::Peer& peer) {
                    return peer.progress.match() < raft.log().last_index();
                });
            });
        case ArmOn::snapshot:
            return any([](const broker::Replica& replica) {
                return any_peer(replica.raft(), [](const broker::raft::Leader::Peer& peer) {
                    return peer.progress.installing();
                });
            });
        case ArmOn::shutdown:
            return host.process.stopping;
    }
    return false;
}

}  // namespace brokersim
