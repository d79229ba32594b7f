// ChunkOrder: which chunk of its plan a part runs next.
//
// Chunks run by their numbers. But whenever the swarms have had no more worker time than the other
// scenarios, the next chunk of a swarm goes first, so a campaign searches for half of its time
// however short it is. Only a canary at the head of the plan precedes the first swarm.
// The order depends on the speed of the machine; the seeds of a chunk do not.
#pragma once

#include "reports/results/results.h"
#include "sim/harness/seed_plan.h"

#include <algorithm>
#include <cstdint>
#include <optional>

namespace brokersim {

/// How far a part has come. It has begun each of its chunks that this covers, so their results
/// must exist.
class Reach {
public:
    void add(const ChunkPlan& begun) {
        std::uint64_t& end = begun.of_swarm ? swarms_end_ : all_end_;
        end = std::max(end, begun.chunk + 1);
    }
    [[nodiscard]] bool covers(const ChunkPlan& plan) const {
        return plan.chunk < (plan.of_swarm ? end() : all_end_);
    }
    /// It covers no chunk from this number on.
    [[nodiscard]] std::uint64_t end() const { return std::max(all_end_, swarms_end_); }

private:
    std::uint64_t all_end_ = 0;
    std::uint64_t swarms_end_ = 0;
};

class ChunkOrder {
public:
    /// The chunks of part `shard` that `reach` does not cover. The plan must outlive the order.
    ChunkOrder(const SeedPlan& plan, std::uint32_t shard, Reach reach = {});

    /// Nothing once the plan is used up.
    [[nodiscard]] std::optional<ChunkPlan> next();
    /// A worker has spent this time on the chunk.
    void charge(const ChunkPlan& plan, std::int64_t spent_ns);

private:
    enum class Among : std::uint8_t { all, swarms };
    /// Moves the cursor to the first of these chunks that has not begun.
    [[nodiscard]] std::optional<ChunkPlan> seek(Among among);

    const SeedPlan& plan_;
    Reach reach_;
    std::uint64_t cursor_;
    std::uint64_t swarm_cursor_;
    std::int64_t swarms_ns_ = 0;
    std::int64_t others_ns_ = 0;
};

}  // namespace brokersim
