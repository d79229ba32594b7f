// Builds the hosts, and finds current leaders and configurations.
#include "sim/world/cluster.h"

#include "broker_core/base/hash.h"
#include "sim/broker_faults/broker_faults.h"

#include <fmt/core.h>

#include <algorithm>
#include <bit>

namespace brokersim {

using broker::LogIndex;
using broker::PartitionId;

namespace {

Hosts hosts_of(const RunConfig& config) {
    std::vector<HostSpec> specs;
    for (std::uint32_t i = 0; i < config.brokers; ++i) {
        specs.push_back(HostSpec{i + 1, config.clocks[i], config.seed});
    }
    return {specs.begin(), specs.end()};
}

/// The key by which voters compare logs: last term, then last index (Raft paper, 5.4.1).
std::pair<broker::Term, LogIndex> place_of(const broker::raft::Raft& raft) {
    return {raft.log().last_term(), raft.log().last_index()};
}

/// The configuration of the most up-to-date replica, or the committed one if that is newer or no
/// replica runs: a replica that fell behind may still use a configuration that was replaced.
const broker::raft::Configuration& newest_configuration(const broker::raft::Raft* furthest,
                                                        const InfoLog& committed) {
    bool const is_newer =
        furthest != nullptr &&
        place_of(*furthest) >= std::pair{committed.last().term, committed.last_index()};
    return is_newer ? furthest->configuration() : committed.members();
}

}  // namespace

Cluster::Cluster(const Setting& setting, RunChecks& checks, FaultEngine& faults)
    : setting_{setting},
      checks_{checks},
      hosts_{hosts_of(setting.config)},
      past_roles_(setting.topics.partitions().size()),
      idle_after_(setting.config.brokers) {
    const RunConfig& config = setting.config;
    for (std::uint32_t i = 0; i < config.brokers; ++i) {
        Host& host = hosts_[i];
        host.schedule = std::make_unique<DiskSchedule>(setting, host, faults);
        host.disk = std::make_unique<VirtualDisk>(
            config.seed, i + 1, *host.schedule, checks.truth(),
            DiskSpec{traits_of(config.disks[i].profile), config.disks[i].capacity,
                     config.disks[i].sector, open_files_for(setting.topics.partitions().size()),
                     config.disks[i].reserve});
        host.disk_uuid = setting.topics.formed_with(broker::BrokerId{i + 1}).disk;
        checks.truth().identify(host.number, host.disk_uuid);
        host.network.disk = host.disk.get();
    }
}

std::optional<std::uint32_t> Cluster::leader_of(std::uint32_t partition) const {
    std::optional<std::uint32_t> leader;
    broker::Term term;
    for (std::uint32_t left = past_roles_.of(partition).may_lead; left != 0; left &= left - 1) {
        const Host& host = hosts_[static_cast<std::size_t>(std::countr_zero(left))];
        const broker::Replica* const replica = host.replica(PartitionId{partition});
        if (replica != nullptr && replica->leads() && replica->raft().term() > term) {
            term = replica->raft().term();
            leader = host.index();
        }
    }
    return leader;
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
        setting_.topics.partition(PartitionId{partition}).hosts;
    return std::binary_search(hosts.begin(), hosts.end(), broker::BrokerId{host + 1});
}

Duration Cluster::largest_election_timeout() const {
    return setting_.config.tuning.raft.election_timeout +
           setting_.config.tuning.raft.election_jitter;
}

std::vector<const broker::raft::Configuration*> Cluster::configurations_of(PartitionId partition,
                                                                           bool former) const {
    const InfoLog& committed = checks_.model()[partition].committed;
    LogIndex const since = former ? LogIndex{} : committed.last_index();
    std::vector<const broker::raft::Configuration*> all;
    (void)committed.any_members_since(since, [&](const broker::raft::Configuration& configuration) {
        all.push_back(&configuration);
        return false;
    });
    const broker::raft::Raft* const newest = furthest_replica(hosts_, partition);
    if (newest != nullptr && newest->configuration() != *all.back()) {
        all.push_back(&newest->configuration());
    }
    return all;
}

std::optional<ReplicaSet> Cluster::newest_members(std::uint32_t partition) const {
    PartitionId const id{partition};
    const broker::raft::Raft* const furthest = furthest_replica(hosts_, id);
    if (furthest == nullptr) {
        return std::nullopt;
    }
    return membership_of(newest_configuration(furthest, checks_.model()[id].committed));
}

std::vector<std::uint32_t> Cluster::voters_of(std::uint32_t partition) const {
    PartitionId const id{partition};
    std::optional<std::uint32_t> const leader = leader_of(partition);
    const broker::raft::Configuration& members =
        leader ? hosts_[*leader].replica(id)->raft().configuration()
               : newest_configuration(furthest_replica(hosts_, id), checks_.model()[id].committed);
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

bool Cluster::withholds_vote(const Host& host, PartitionId partition) const {
    return checks_.truth().hard_state(host.number, partition).floor != broker::Term{};
}

bool Cluster::withholds_vote(const Host& host) const {
    return std::any_of(
        setting_.topics.partitions().begin(), setting_.topics.partitions().end(),
        [&](const broker::PartitionInfo& info) { return withholds_vote(host, info.id); });
}

const broker::raft::Raft* furthest_replica(const Hosts& hosts, PartitionId partition,
                                           std::uint32_t among) {
    const broker::raft::Raft* newest = nullptr;
    for (const Host& host : hosts) {
        const broker::Replica* const replica = host.serving(partition);
        if (replica != nullptr && ((among >> host.index()) & 1U) != 0 &&
            (newest == nullptr || place_of(*newest) < place_of(replica->raft()))) {
            newest = &replica->raft();
        }
    }
    return newest;
}

std::vector<NodeLife> lives_of(const Hosts& hosts) {
    std::vector<NodeLife> lives;
    for (const Host& host : hosts) {
        lives.insert(lives.end(), host.ended.lives.begin(), host.ended.lives.end());
        if (host.process.server) {
            lives.push_back(NodeLife{host.number, host.incarnation, host.node()->probes()});
        }
    }
    return lives;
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
