// Builds the hosts, and finds their roles in a partition and the work that they have in flight.
#include "sim/world/cluster.h"

#include <algorithm>

namespace brokersim {
namespace {

ReplicaSet membership_of(const broker::raft::Configuration& members) {
    return {members.voters, members.outgoing, members.learners};
}

}  // namespace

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

Cluster::Cluster(const Setting& setting, bool checks_invariants)
    : Machines{setting},
      oracle_{setting, hosts_, checks_invariants},
      idle_after_(setting.config.brokers) {
    const RunConfig& config = setting.config;
    std::vector<HostSpec> specs;
    for (std::uint32_t i = 0; i < config.brokers; ++i) {
        specs.push_back({i + 1, config.clocks[i], config.seed});
    }
    hosts_ = Hosts(specs.begin(), specs.end());
    for (std::uint32_t i = 0; i < config.brokers; ++i) {
        Host& host = hosts_[i];
        add(host, oracle_.truth(),
            DiskSpec{traits_of(config.disks[i].profile), config.disks[i].capacity,
                     config.disks[i].sector, open_files_for(oracle_.topics.partitions().size()),
                     config.disks[i].reserve, config.disk_joins_syncs});
        host.disk_uuid = oracle_.topics.formed_with(broker::BrokerId{i + 1}).disk;
        oracle_.truth().identify(host.number, host.disk_uuid);
        host.network.disk = host.disk.get();
        host.topics = &oracle_.topics;
    }
    broker::probe_hits = oracle_.trace.has_sink() ? &probe_hits_ : nullptr;
}

std::optional<PartitionView> Cluster::partition_view(std::uint32_t partition) const {
    std::optional<std::uint32_t> const leader = leader_of(partition);
    if (!leader) {
        return std::nullopt;
    }
    const broker::Replica& replica = *hosts_[*leader].replica(PartitionId{partition});
    PartitionView view{*leader, membership_of(replica.raft().configuration()),
                       replica.records().log_start(), std::nullopt};
    if (replica.watermark_known()) {
        view.high_watermark = replica.high_watermark();
    }
    return view;
}

bool Cluster::may_hold(std::uint32_t host, std::uint32_t partition) const {
    const std::vector<broker::BrokerId>& hosts =
        oracle_.topics.partition(PartitionId{partition}).hosts;
    return std::binary_search(hosts.begin(), hosts.end(), broker::BrokerId{host + 1});
}

Duration Cluster::largest_election_timeout() const {
    return oracle_.config.tuning.raft.election_timeout + oracle_.config.tuning.raft.election_jitter;
}

const Configuration& Cluster::newest_configuration(PartitionId partition) const {
    const Raft* const furthest = oracle_.furthest_replica(partition);
    const InfoLog& committed = oracle_.model()[partition].committed;
    bool const is_newer =
        furthest != nullptr &&
        log_rank(*furthest) >= std::pair{committed.last().term, committed.last_index()};
    return is_newer ? furthest->configuration() : committed.members();
}

std::optional<ReplicaSet> Cluster::newest_members(std::uint32_t partition) const {
    if (oracle_.furthest_replica(PartitionId{partition}) == nullptr) {
        return std::nullopt;
    }
    return membership_of(newest_configuration(PartitionId{partition}));
}

std::vector<std::uint32_t> Cluster::voters_of(std::uint32_t partition) const {
    PartitionId const id{partition};
    std::optional<std::uint32_t> const leader = leader_of(partition);
    const broker::raft::Configuration& members =
        leader ? hosts_[*leader].replica(id)->raft().configuration() : newest_configuration(id);
    std::vector<std::uint32_t> voters;
    voters.reserve(hosts_.size());
    for (const Host& host : hosts_) {
        // Match by broker id only: a broker whose disk was replaced counts until its old voter is
        // removed.
        auto const is_host = [&](const broker::Member& voter) {
            return voter.id.value() == host.number;
        };
        if (std::ranges::any_of(members.voters, is_host) ||
            std::ranges::any_of(members.outgoing, is_host)) {
            voters.push_back(host.index());
        }
    }
    return voters;
}

std::vector<std::uint32_t> Cluster::in_sync_of(std::uint32_t partition) const {
    std::vector<std::uint32_t> hosts;
    if (const Host* const leader = oracle_.leader_of(PartitionId{partition})) {
        for (broker::BrokerId const id :
             leader->node()
                 ->placement_of(PartitionId{partition}, leader->at(oracle_.now()).now)
                 .in_sync) {
            // The leader may not know yet that the broker has a new disk.
            if (leader->replica(PartitionId{partition})
                    ->raft()
                    .configuration()
                    .contains(member(id.value() - 1))) {
                hosts.push_back(id.value() - 1);
            }
        }
    }
    return hosts;
}

std::optional<std::uint64_t> Cluster::log_end(std::uint32_t host, std::uint32_t partition) const {
    const broker::Replica* const replica = hosts_[host].serving(PartitionId{partition});
    return (replica == nullptr
                ? oracle_.truth().stored_log(host + 1, PartitionId{partition}).last_index()
                : replica->raft().log().last_index())
        .value();
}

std::vector<std::uint32_t> Cluster::hosts_in_role(TargetKind role, std::uint32_t partition) const {
    std::vector<std::uint32_t> hosts;
    if (role == TargetKind::tiebreaker || role == TargetKind::former_leader) {
        const PartitionLife& past = oracle_.life(PartitionId{partition});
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
        } else if (role == TargetKind::leader) {
            if (std::holds_alternative<broker::raft::Leader>(raft.role())) {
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
    std::uint32_t found = work_of(host);
    auto const note = [&](ArmOn work, bool is_in_flight) {
        found |= is_in_flight ? bit_of(work) : 0;
    };
    auto const is_asked = [kinds](ArmOn work) { return (kinds & bit_of(work)) != 0; };
    auto const note_if_any = [&](ArmOn work, auto holds) {
        std::uint64_t& idle_after = idle_after_[index][static_cast<std::size_t>(work)];
        note(work, is_asked(work) && any_replica(oracle_.topics, host, idle_after, holds));
    };
    note(ArmOn::queued_request, host.node()->admitted_bytes() > 0);
    note(ArmOn::recovery, is_asked(ArmOn::recovery) && !host.node()->serving());
    note_if_any(ArmOn::group_window, [](const broker::Replica& replica) {
        return replica.wal().writer().has_open_group();
    });
    note_if_any(ArmOn::unsent_ack, [](const broker::Replica& replica) {
        const Raft& raft = replica.raft();
        return raft.is_leader() && raft.leadership().uncommitted_bytes() > 0 &&
               raft.stable() > raft.commit();
    });
    note_if_any(ArmOn::replication, [](const broker::Replica& replica) {
        const Raft& raft = replica.raft();
        return any_peer(raft, [&](const broker::raft::Peer& peer) {
            return peer.progress.match() < raft.log().last_index();
        });
    });
    note_if_any(ArmOn::snapshot, [](const broker::Replica& replica) {
        return any_peer(replica.raft(),
                        [](const broker::raft::Peer& peer) { return peer.progress.installing(); });
    });
    static_assert(arm_on_count == 11, "each kind of work needs its condition above");
    return found & kinds;
}

broker::NodeMetrics metrics_of(const Hosts& hosts) {
    broker::NodeMetrics sum;
    for (const Host& host : hosts) {
        sum.add_counters(host.ended.counters);
        if (host.process.server) {
            broker::NodeMetrics const now = host.node()->metrics();
            sum.add_counters(now);
            sum.add_gauges(now);
        }
    }
    return sum;
}

}  // namespace brokersim
