// ChunkOrder: chooses the chunk that a shard runs next.
//
// Chunks run by their numbers. But whenever the swarms have had no more worker time than the other
// scenarios, the next chunk of a swarm goes first, so a campaign searches for half of its time
// however short it is. Only a canary at the head of the plan precedes the first swarm.
// The order depends on the speed of the machine; the seeds of a chunk do not.
#pragma once

#include "sim/campaign/seed_plan.h"

#include <algorithm>
#include <cstdint>
#include <optional>

namespace brokersim {

/// A shard's progress through its plan. The shard has begun every chunk that covers() accepts, so
/// their results must exist.
class Reach {
public:
    void add(const ChunkPlan& begun) {
        std::uint64_t& end = begun.of_swarm ? swarms_end_ : all_end_;
        end = std::max(end, begun.chunk + 1);
    }
    [[nodiscard]] bool covers(const ChunkPlan& plan) const {
        return plan.chunk < (plan.of_swarm ? end() : all_end_);
    }
    /// An exclusive upper bound on the numbers of the covered chunks.
    [[nodiscard]] std::uint64_t end() const { return std::max(all_end_, swarms_end_); }

private:
    std::uint64_t all_end_ = 0;
    std::uint64_t swarms_end_ = 0;
};

class ChunkOrder {
public:
    /// Orders the chunks of `shard` that `reach` does not cover. The plan must outlive this object.
    ChunkOrder(const SeedPlan& plan, std::uint32_t shard, Reach reach = {});

    /// The next chunk to run; nothing once the plan is used up.
    [[nodiscard]] std::optional<ChunkPlan> next();
    /// Adds a worker's time on this chunk to one of two totals: swarm scenarios, or all others.
    void charge(const ChunkPlan& plan, std::int64_t spent_ns);

    // A guided search shares the time with the plan. It has half until every scenario has had its
    // opening chunks, and then nine tenths. It counts as a swarm.
    [[nodiscard]] bool is_turn_of_search() const;
    void charge_search(std::int64_t spent_ns) { search_ns_ += spent_ns; }

private:
    enum class Among : std::uint8_t { all, swarms };
    /// Moves the cursor that `among` selects to the next chunk that has not begun, and returns the
    /// chunk.
    [[nodiscard]] std::optional<ChunkPlan> seek(Among among);

    const SeedPlan& plan_;
    Reach reach_;
    std::uint64_t cursor_;
    std::uint64_t swarm_cursor_;
    std::int64_t swarms_ns_ = 0;
    std::int64_t others_ns_ = 0;
    std::int64_t search_ns_ = 0;
};

}  // namespace brokersim
