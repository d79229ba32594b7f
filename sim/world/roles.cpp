// Cluster's queries for the fault engine: which hosts have a role in a partition, and which kinds
// of work a host has in flight.
#include "sim/world/cluster.h"

#include <algorithm>

namespace brokersim {
namespace {

using broker::raft::Raft;

/// Whether `holds` is true of any serving replica of the host. Requires that only a step of that
/// replica can make it true. idle_after: caches the last step of the host after which it was true
/// of none. An armed fault asks after every step, so usually only the replicas that this step
/// touched need to be visited.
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
    return leader != nullptr && std::any_of(leader->peers().begin(), leader->peers().end(), holds);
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

[[gnu::flatten]] std::uint32_t Cluster::in_flight(std::uint32_t index, std::uint32_t kinds) const {
    const Host& host = hosts_[index];
    if (!host.up()) {
        return 0;
    }
    std::uint32_t found = 0;
    auto const add = [&](ArmOn work, bool is_in_flight) {
        found |= is_in_flight ? bit_of(work) : 0;
    };
    auto const is_asked = [kinds](ArmOn work) { return (kinds & bit_of(work)) != 0; };
    auto const add_if_any = [&](ArmOn work, auto holds) {
        std::uint64_t& idle_after = idle_after_[index][static_cast<std::size_t>(work)];
        add(work, is_asked(work) && any_replica(setting_.topics, host, idle_after, holds));
    };
    if (host.disk->operations().write_in_flight()) {
        found = bit_of(ArmOn::io_submit) | bit_of(ArmOn::io_done) | bit_of(ArmOn::write);
    }
    add(ArmOn::sync, host.disk->operations().sync_in_flight());
    add(ArmOn::queued_request, host.node()->admitted_bytes() > 0);
    add(ArmOn::recovery, is_asked(ArmOn::recovery) && !host.node()->serving());
    add(ArmOn::shutdown, host.running.stopping);
    add_if_any(ArmOn::group_window, [](const broker::Replica& replica) {
        return replica.wal().writer().has_open_group();
    });
    add_if_any(ArmOn::unsent_ack, [](const broker::Replica& replica) {
        const Raft& raft = replica.raft();
        return raft.is_leader() && raft.leadership().uncommitted_bytes() > 0 &&
               raft.stable() > raft.commit();
    });
    add_if_any(ArmOn::replication, [](const broker::Replica& replica) {
        const Raft& raft = replica.raft();
        return any_peer(raft, [&](const broker::raft::Peer& peer) {
            return peer.progress.match() < raft.log().last_index();
        });
    });
    add_if_any(ArmOn::snapshot, [](const broker::Replica& replica) {
        return any_peer(replica.raft(),
                        [](const broker::raft::Peer& peer) { return peer.progress.installing(); });
    });
    static_assert(arm_on_count == 11, "each kind of work needs its condition above");
    return found & kinds;
}

}  // namespace brokersim
