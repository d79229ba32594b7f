// Adds and removes the replicas of a broker, and shares its memory among them.
#include "broker_core/broker/replica_set.h"

#include "broker_core/base/check.h"

#include <algorithm>

namespace broker {
namespace {

void count_log(const wal::Wal& log, NodeMetrics& metrics) {
    metrics.log_written_bytes += log.writer().metrics().written_bytes;
    metrics.syncs += log.writer().metrics().syncs;
    metrics.sync_time += log.writer().metrics().sync_time;
    metrics.sync_time_max = std::max(metrics.sync_time_max, log.writer().metrics().sync_time_max);
}

}  // namespace

ReplicaSet::ReplicaSet(const NodeConfig& config, Disk& disk, Probes& probes,
                       std::vector<Fact>& facts)
    : tuning_{config.tuning},
      hot_buffer_max_{config.tuning.broker.hot_buffer_bytes},
      env_{tuning_,         disk,           probes,      facts,
           config.identity, *config.topics, config.seed, {config.identity.disk, config.first_fresh},
           config.recorded},
      replicas_(config.topics->partitions().size()),
      deleted_{size()},
      touched_{size()},
      stepped_{size()},
      deadlines_{size()} {
    for (const PartitionInfo& info : env_.topics.partitions()) {
        // Elsewhere a change of members can create one: with the first message of the leader.
        if (std::ranges::binary_search(info.replicas, config.identity.node) &&
            !env_.topics.topic_of(info.id).created_later) {
            add(info.id);
        }
    }
}

bool ReplicaSet::serving() const {
    // Each step of a start asks, and the last replicas begin to serve last.
    return std::all_of(replicas_.rbegin(), replicas_.rend(),
                       [](const auto& replica) { return !replica || replica->serving(); });
}

NodeMetrics ReplicaSet::metrics() const {
    NodeMetrics metrics = removed_;
    for (const std::unique_ptr<Replica>& replica : replicas_) {
        if (!replica) {
            continue;
        }
        const wal::Wal& log = replica->wal();
        count_log(log, metrics);
        metrics.logs_short_of_space += log.is_short_of_space() ? 1U : 0U;
        metrics.logs_without_vote +=
            replica->serving() && !replica->raft().ballot().can_vote() ? 1U : 0U;
        metrics.log_queued += log.open() ? log.progress().queued() : 0;
        metrics.uncommitted_bytes +=
            replica->leads() ? replica->raft().leadership().uncommitted_bytes() : 0;
    }
    return metrics;
}

Replica& ReplicaSet::add(PartitionId partition) {
    CHECK(get(partition) == nullptr && !is_deleted(partition));
    replicas_[partition.value()] =
        std::make_unique<Replica>(env_.topics.partition(partition), env_);
    return *get(partition);
}

void ReplicaSet::remove(PartitionId partition) {
    CHECK(get(partition) != nullptr);
    count_log(get(partition)->wal(), removed_);
    replicas_[partition.value()].reset();
    deadlines_.set(partition, Time::never());
    touched_.erase(partition);
}

void ReplicaSet::share_memory() {
    BrokerTuning& tuning = tuning_.broker;
    auto const held = std::count_if(replicas_.begin(), replicas_.end(),
                                    [](const auto& replica) { return replica != nullptr; });
    if (held == 0) {
        return;
    }
    tuning.hot_buffer_bytes =
        std::min(hot_buffer_max_, hot_buffer_share(tuning, static_cast<std::uint64_t>(held)));
    for (const std::unique_ptr<Replica>& replica : replicas_) {
        if (replica) {
            replica->on_memory_shared();
        }
    }
}

std::optional<std::uint64_t> ReplicaSet::confirm_leadership(Time now, PartitionId partition) {
    if (!touch(partition).served().confirm_leadership(now, proofs_ + 1)) {
        return std::nullopt;
    }
    return ++proofs_;
}

}  // namespace broker
