// SeedPlan: assigns seeds to scenarios, as a function of the campaign's manifest alone.
//
// Chunk c is the 64 consecutive numbers k = 64c .. 64c + 63, and seed(k) = mix(mix(S) + k) for the
// campaign seed S, so that campaigns with neighbouring seeds share no drawn run.
// The opening chunks go to the scenarios in turn. A scenario opens with one chunk of as many seeds
// as the manifest says (at most 64).
// If the file lists seeds, it opens with all of them, in as many chunks as they fill, however few
// seeds the campaign has. Every third later chunk goes to a scenario that has reserved chunks,
// while any are left. Each other one goes to a scenario that is drawn by weight from the hash of
// (campaign seed, c). Scenarios that plant a bug have only their opening chunks, and these do not
// count towards the seeds of the campaign.
// A planted bug that is not built leaves the numbers of its chunks unused, so the other chunks do
// not depend on what a machine has built.
// Shard i of n, counted from 0, runs the chunks with c mod n = i, so the plan does not depend on n.
// The order in which it runs them is not part of the plan: see ChunkOrder.
#pragma once

#include "reports/results/manifest.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

namespace brokersim {

struct ChunkPlan {
    std::uint64_t chunk = 0;
    std::size_t scenario = 0;  // index into the manifest's list
    std::uint64_t first_k = 0;
    std::uint64_t seeds = 0;
    bool twice = false;  // the chunk runs again in another process
    bool of_swarm = false;
};

/// A campaign begins with "opening" chunks of seeds for each scenario. wanted_first() returns how
/// many seeds a scenario wants in them, and opening_chunks() how many chunks those fill.
std::uint64_t wanted_first(const reports::CampaignScenario& one);
std::uint64_t opening_chunks(const reports::CampaignScenario& one);

/// Prepares a new manifest, so that a campaign plays its swarms by weight however short it is, and
/// no more seeds than it has. If those are too few for all scenarios, the swarms get half of them.
void deal_opening_seeds(reports::Manifest& manifest);

class SeedPlan {
public:
    explicit SeedPlan(const reports::Manifest& manifest);

    [[nodiscard]] const reports::Manifest& manifest() const { return manifest_; }
    [[nodiscard]] bool has_swarms() const;
    /// All chunks have a number below this; nothing if only time limits the campaign.
    [[nodiscard]] std::optional<std::uint64_t> end() const { return end_; }
    [[nodiscard]] std::uint64_t opening_end() const { return opening_end_; }
    /// Whether the plan has a chunk with this number.
    [[nodiscard]] bool has(std::uint64_t chunk) const;
    /// How many chunks shard i of n has; nothing if only time limits the campaign.
    [[nodiscard]] std::optional<std::uint64_t> chunks_of(std::uint32_t shard,
                                                         std::uint32_t shards) const;
    /// Requires has(chunk).
    [[nodiscard]] ChunkPlan at(std::uint64_t chunk) const;
    /// The first opening chunk of a scenario. The seeds that its file lists are numbered from
    /// there.
    [[nodiscard]] std::uint64_t first_chunk_of(std::size_t scenario) const {
        return first_chunks_[scenario];
    }
    /// The number of seeds in the opening chunks of a scenario.
    [[nodiscard]] std::uint64_t opening_seeds(std::size_t scenario) const;
    /// Whether seed number k comes from the seed list in its scenario's file.
    [[nodiscard]] bool is_listed(std::uint64_t k) const;
    /// The seed that this campaign plays as number k.
    [[nodiscard]] std::uint64_t seed_at(std::uint64_t k) const;

private:
    /// The scenario that has this chunk among its opening chunks, if any.
    [[nodiscard]] std::optional<std::size_t> opened_by(std::uint64_t chunk) const;
    [[nodiscard]] std::optional<std::uint64_t> listed_seed(std::uint64_t k) const;
    /// The scenario's share of the opening seeds; less than wanted_first() if the campaign has too
    /// few seeds for all scenarios.
    [[nodiscard]] std::uint64_t first_share(std::size_t scenario) const;
    [[nodiscard]] std::optional<std::size_t> reserved_for(std::uint64_t chunk) const;
    [[nodiscard]] std::size_t drawn_by_weight(std::uint64_t drawn) const;

    const reports::Manifest& manifest_;
    std::vector<bool> is_swarm_;               // by scenario
    std::vector<std::uint64_t> first_chunks_;  // by scenario: its first opening chunk
    std::uint64_t opening_end_ = 0;            // the first chunk after the opening chunks
    /// Indexes of the scenarios, in ascending order of their number of reserved chunks.
    std::vector<std::size_t> by_reservation_;
    std::uint64_t weights_ = 0;      // total weight of the scenarios that are drawn
    std::uint64_t first_seeds_ = 0;  // sum of wanted_first(), without planted bugs
    std::uint64_t first_product_chunk_ = 0;
    std::optional<std::uint64_t> end_;
    std::uint64_t last_chunk_seeds_ = 0;
};

// ChunkOrder: chooses the chunk that a shard runs next.
//
// Chunks run by their numbers. But whenever the swarms have had no more worker time than the other
// scenarios, the next chunk of a swarm goes first, so a campaign searches for half of its time
// however short it is. Only a canary at the head of the plan precedes the first swarm.
// The order depends on the speed of the machine; the seeds of a chunk do not.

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

    // The runs of a corpus have half of the time, and count as a swarm.
    [[nodiscard]] bool is_turn_of_search() const { return search_ns_ < swarms_ns_ + others_ns_; }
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
