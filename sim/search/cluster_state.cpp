// Describes each replica by comparing it with the most advanced one.
#include "sim/search/cluster_state.h"

#include "broker_core/base/hash.h"

#include <algorithm>
#include <bitset>
#include <span>
#include <utility>

namespace brokersim {

ClusterState::ClusterState(const broker::Topics& topics)
    : brokers_{topics.brokers()}, replicas_(topics.partitions().size() * brokers_) {}

bool ClusterState::update(std::uint32_t broker, broker::PartitionId partition,
                          const broker::Replica* replica) {
    std::size_t const index = std::size_t{partition.value()} * brokers_ + broker - 1;
    if (index >= replicas_.size()) {
        return false;
    }
    Replica now;
    if (replica != nullptr && replica->serving()) {
        const broker::raft::Raft& raft = replica->raft();
        const broker::wal::Progress& progress = replica->wal().progress();
        now = {.is_known = true,
               .is_up = true,
               .is_joint = raft.configuration().joint(),
               .has_unsynced = progress.flushed() < progress.last_index(),
               .role = static_cast<std::uint8_t>(raft.role().index()),
               .term = raft.term(),
               .last_term = progress.last().term,
               .last = progress.last_index(),
               .commit = raft.commit(),
               .voters = raft.configuration().voters.size()};
    }
    return std::exchange(replicas_[index], now) != now;
}

void ClusterState::forget(std::uint32_t broker) {
    for (std::size_t index = broker - 1; index < replicas_.size(); index += brokers_) {
        replicas_[index].is_up = false;
    }
}

std::uint64_t ClusterState::hash_of(broker::PartitionId partition) const {
    std::span<const Replica> const all =
        std::span{replicas_}.subspan(std::size_t{partition.value()} * brokers_, brokers_);
    constexpr std::uint8_t leader = 3;
    const Replica& first = *std::ranges::max_element(all, {}, [](const Replica& each) {
        return std::tuple{each.role == leader && each.is_up, each.term, each.last};
    });
    std::bitset<256> kinds;
    std::uint64_t hash = 0;
    for (const Replica& each : all) {
        if (!each.is_known) {
            continue;
        }
        std::uint32_t kind = !each.is_up ? 0U : each.role == 0 ? 1U : each.role == leader ? 2U : 3U;
        kind = kind * 3 + (each.term < first.term ? 0U : each.term == first.term ? 1U : 2U);
        kind = kind * 3 + (each.last_term == first.last_term                             ? 0U
                           : each.last <= first.last && each.last_term < first.last_term ? 1U
                                                                                         : 2U);
        kind = kind * 3 + (each.is_joint ? 2U : each.voters != first.voters ? 1U : 0U);
        if (!kinds.test(kind)) {
            kinds.set(kind);
            hash += broker::mix64(kind + 1);
        }
    }
    return hash;
}

}  // namespace brokersim
