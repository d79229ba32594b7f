// Walks a shard's chunks with two cursors: one visits all chunks, one only those of swarms.
#include "sim/campaign/chunk_order.h"

namespace brokersim {

ChunkOrder::ChunkOrder(const SeedPlan& plan, std::uint32_t shard, Reach reach)
    : plan_{plan}, reach_{reach}, cursor_{shard}, swarm_cursor_{shard} {}

std::optional<ChunkPlan> ChunkOrder::next() {
    std::optional<ChunkPlan> chosen = seek(Among::all);
    if (!chosen) {
        return std::nullopt;
    }
    bool const canary_opens =
        reach_.end() == 0 && plan_.manifest().scenarios[chosen->scenario].is_canary();
    if (plan_.has_swarms() && swarms_ns_ + search_ns_ <= others_ns_ && !canary_opens) {
        chosen = seek(Among::swarms).value_or(*chosen);
    }
    reach_.add(*chosen);
    // Charge 1 ns now, so that workers that start together alternate between swarms and other
    // scenarios.
    charge(*chosen, 1);
    return chosen;
}

void ChunkOrder::charge(const ChunkPlan& plan, std::int64_t spent_ns) {
    (plan.of_swarm ? swarms_ns_ : others_ns_) += spent_ns;
}

bool ChunkOrder::is_turn_of_search() const {
    constexpr std::int64_t later_ratio = 9;
    std::int64_t const ratio = cursor_ < plan_.opening_end() ? 1 : later_ratio;
    return search_ns_ < ratio * (swarms_ns_ + others_ns_);
}

std::optional<ChunkPlan> ChunkOrder::seek(Among among) {
    std::uint64_t& cursor = among == Among::swarms ? swarm_cursor_ : cursor_;
    for (; cursor < plan_.end().value_or(UINT64_MAX); cursor += plan_.manifest().shards) {
        if (!plan_.has(cursor)) {
            continue;
        }
        ChunkPlan const plan = plan_.at(cursor);
        if ((among == Among::all || plan.of_swarm) && !reach_.covers(plan)) {
            return plan;
        }
    }
    return std::nullopt;
}

}  // namespace brokersim
