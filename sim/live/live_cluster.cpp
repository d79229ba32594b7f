// Derives the cluster's state from metadata, process states and probe counts.
#include "sim/live/live_cluster.h"

#include "broker_core/posix/machine_tuning.h"
#include "sim/faults/fault_engine.h"
#include "sim/live/live_error.h"
#include "sim/live/missing.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

namespace brokersim {

using broker::Probe;

LiveCluster::LiveCluster(const Setting& setting, const LiveHosts& hosts,
                         std::vector<LiveEvent>& events, FaultEngine& faults,
                         std::function<bool()> has_requests)
    : setting_{setting},
      hosts_{hosts},
      events_{events},
      faults_{faults},
      has_requests_{std::move(has_requests)},
      holders_(setting.topics.partitions().size()),
      last_leaders_(holders_.size()),
      vanished_(holders_.size()) {}

void LiveCluster::look(const VanishWatch& watch) {
    std::vector<bool> const now = watch.vanished();
    for (std::uint32_t partition = 0; partition < now.size(); ++partition) {
        if (now[partition] && !vanished_[partition]) {
            setting_.trace.line([&] {
                return setting_.topics.label(broker::PartitionId{partition}) + " has vanished";
            });
        }
    }
    vanished_ = now;
}

bool LiveCluster::has_any_vanished() const {
    return std::find(vanished_.begin(), vanished_.end(), true) != vanished_.end();
}

void LiveCluster::look(const LeaderWatch& watch) {
    std::vector<PartitionHolders> now = watch.holders();
    for (std::uint32_t partition = 0; partition < now.size(); ++partition) {
        if (std::optional<std::int32_t> const id = now[partition].unknown_leader) {
            throw LiveError{
                ExitCode::environment,
                fmt::format("broker {} leads {}, but the cluster did not list it at the start; run "
                            "again when all brokers are up",
                            *id, setting_.topics.label(broker::PartitionId{partition}))};
        }
        std::optional<std::uint32_t> const leader = now[partition].leader;
        if (leader && leader != holders_[partition].leader) {
            events_.push_back(LiveEvent{LiveEvent::Kind::leader, setting_.now_ns(), *leader + 1,
                                        partition, now[partition].replicas.size() == 1});
            setting_.trace.line([&] {
                return fmt::format("n{} leads {}", *leader + 1,
                                   setting_.topics.label(broker::PartitionId{partition}));
            });
            faults_.on_leader(*leader, partition);
            std::optional<std::uint32_t> const last =
                std::exchange(last_leaders_[partition], leader);
            leader_changes_ += last && last != leader ? 1U : 0U;
        }
        holders_[partition].leader = leader;
        if (!now[partition].replicas.empty()) {  // leaderless partitions list no replicas
            holders_[partition].replicas = std::move(now[partition].replicas);
        }
    }
}

std::optional<std::uint32_t> LiveCluster::leader_of(std::uint32_t partition) const {
    const std::optional<std::uint32_t>& leader = holders_[partition].leader;
    return leader && is_up(*leader) ? leader : std::nullopt;
}

std::optional<broker::PartitionId> LiveCluster::leaderless() const {
    for (std::uint32_t partition = 0; partition < holders_.size(); ++partition) {
        if (!leader_of(partition) && !vanished_[partition]) {
            return broker::PartitionId{partition};
        }
    }
    return std::nullopt;
}

bool LiveCluster::all_serve() const {
    return std::all_of(hosts_.begin(), hosts_.end(),
                       [](const LiveHost& host) { return host.serves(); });
}

bool LiveCluster::all_down() const {
    return std::all_of(hosts_.begin(), hosts_.end(),
                       [](const LiveHost& host) { return host.state == LiveHost::State::down; });
}

const std::vector<broker::BrokerId>& LiveCluster::replicas_of(std::uint32_t partition) const {
    return setting_.topics.partition(broker::PartitionId{partition}).replicas;
}

std::vector<std::uint32_t> LiveCluster::voters_of(std::uint32_t partition) const {
    std::vector<std::uint32_t> voters = holders_[partition].replicas;
    if (voters.empty()) {  // the metadata has not listed any replicas yet
        for (broker::BrokerId const replica : replicas_of(partition)) {
            voters.push_back(replica.value() - 1);
        }
    }
    std::ranges::sort(voters);
    return voters;
}

std::optional<PartitionView> LiveCluster::partition_view(std::uint32_t partition) const {
    std::optional<std::uint32_t> const leader = leader_of(partition);
    if (!leader) {
        return std::nullopt;
    }
    PartitionView view{*leader, {}, {}, broker::Offset{}};
    for (std::uint32_t const replica : holders_[partition].replicas) {
        view.members.voters.push_back(member(replica));
    }
    std::sort(view.members.voters.begin(), view.members.voters.end());
    return view;
}

broker::Member LiveCluster::member(std::uint32_t host) const {
    return setting_.topics.formed_with(broker::BrokerId{host + 1});
}

std::uint64_t LiveCluster::disk_activity(std::uint32_t host) const {
    const broker::Probes& probes = hosts_[host].seen.probes;
    return probes.count(Probe::wal_write_submitted) + probes.count(Probe::wal_sync_started);
}

std::uint64_t LiveCluster::disk_completions(std::uint32_t host) const {
    const broker::Probes& probes = hosts_[host].seen.probes;
    return probes.count(Probe::wal_write_submitted) + probes.count(Probe::wal_sync_done);
}

std::uint32_t LiveCluster::in_flight(std::uint32_t host, std::uint32_t kinds) const {
    constexpr std::uint32_t of_process = bit_of(ArmOn::recovery) | bit_of(ArmOn::shutdown);
    std::uint32_t found = 0;
    if (is_up(host) && !is_serving(host)) {
        found |= bit_of(ArmOn::recovery);
    }
    if (hosts_[host].state == LiveHost::State::stopping) {
        found |= bit_of(ArmOn::shutdown);
    }
    // Apart from recovery and shutdown, a broker's activity is invisible from outside. Assume that
    // it does every other kind of work while a client waits for a response.
    if ((kinds & ~of_process) != 0 && is_up(host) && has_requests_()) {
        found |= ~of_process;
    }
    return found & kinds;
}

Duration LiveCluster::largest_election_timeout() const {
    static broker::RaftTuning const raft = broker::posix::machine_tuning().raft;
    return raft.election_timeout + raft.election_jitter;
}

std::vector<std::uint32_t> LiveCluster::hosts_in_role(TargetKind, std::uint32_t) const {
    refuse_live();
}
std::optional<ReplicaSet> LiveCluster::newest_members(std::uint32_t) const {
    refuse_live();
}

}  // namespace brokersim
