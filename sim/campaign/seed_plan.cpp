// Computes the plan of chunks, and walks a shard's part of it with two cursors: one visits all
// chunks, one only those of swarms.
#include "sim/campaign/seed_plan.h"

#include "reports/results/merge.h"
#include "reports/results/swarms.h"
#include "sim/selection/expectations.h"

#include <algorithm>
#include <span>
#include <utility>

namespace brokersim {
namespace {

using reports::seeds_per_chunk;
constexpr std::uint64_t twice_one_in = 20;  // one chunk in 20 runs twice, to check determinism
// After the opening chunks, every third chunk goes to scenarios that have chunks reserved.
constexpr std::uint64_t reserved_one_in = 3;

using Scenarios = std::span<reports::CampaignScenario* const>;

std::uint64_t wanted_by(Scenarios scenarios) {
    std::uint64_t seeds = 0;
    for (const reports::CampaignScenario* const one : scenarios) {
        seeds += wanted_first(*one);
    }
    return seeds;
}

/// Each share is the difference of two rounded prefix sums, so the shares add up exactly.
void scale_to(Scenarios scenarios, std::uint64_t seeds) {
    std::uint64_t const wanted = std::max<std::uint64_t>(wanted_by(scenarios), 1);
    auto const rounded = [&](std::uint64_t sum) { return (sum * seeds + wanted - 1) / wanted; };
    std::uint64_t sum = 0;
    for (reports::CampaignScenario* const one : scenarios) {
        std::uint64_t const before = std::exchange(sum, sum + wanted_first(*one));
        one->seeds_first = rounded(sum) - rounded(before);
    }
}

/// Gives the swarms opening seeds in proportion to their weights, and draws their order by weight.
void weigh_swarms(Scenarios swarms, std::uint64_t campaign_seed) {
    std::uint64_t most_seeds = 0;
    std::uint64_t most_weight = 1;
    std::uint64_t weights = 0;
    for (const reports::CampaignScenario* const one : swarms) {
        most_seeds = std::max(most_seeds, wanted_first(*one));
        most_weight = std::max(most_weight, one->weight);
        weights += one->weight;
    }
    for (std::size_t place = 0; place < swarms.size(); ++place) {
        std::uint64_t left = broker::mix64(broker::fold64(campaign_seed, place)) % weights;
        std::size_t drawn = place;
        for (; left >= swarms[drawn]->weight; ++drawn) {
            left -= swarms[drawn]->weight;
        }
        reports::CampaignScenario& next = *swarms[place];
        std::swap(next, *swarms[drawn]);
        weights -= next.weight;
        next.seeds_first = std::max<std::uint64_t>(most_seeds * next.weight / most_weight, 1);
    }
}

}  // namespace

std::uint64_t wanted_first(const reports::CampaignScenario& one) {
    return std::max<std::uint64_t>(std::min(one.seeds_first, seeds_per_chunk),
                                   one.listed_seeds.size());
}

std::uint64_t opening_chunks(const reports::CampaignScenario& one) {
    return (wanted_first(one) + seeds_per_chunk - 1) / seeds_per_chunk;
}

void deal_opening_seeds(reports::Manifest& manifest) {
    std::vector<reports::CampaignScenario*> swarms;
    std::vector<reports::CampaignScenario*> others;
    std::uint64_t listed = 0;
    for (reports::CampaignScenario& one : manifest.scenarios) {
        if (one.mutant.empty() && one.listed_seeds.empty()) {
            (one.drawn && one.weight > 1 ? swarms : others).push_back(&one);
        } else if (one.mutant.empty()) {
            listed += wanted_first(one);
        }
    }
    weigh_swarms(swarms, manifest.campaign_seed);
    std::uint64_t const left = manifest.seeds - std::min(manifest.seeds, listed);
    if (manifest.seeds > 0 && left < wanted_by(swarms) + wanted_by(others)) {
        std::uint64_t const of_others = std::min(
            wanted_by(others), std::max(left / 2, left - std::min(left, wanted_by(swarms))));
        scale_to(others, of_others);
        scale_to(swarms, left - of_others);
    }
}

SeedPlan::SeedPlan(const reports::Manifest& manifest)
    : manifest_{manifest}, is_swarm_{reports::swarms_of(manifest)} {
    for (const reports::CampaignScenario& one : manifest.scenarios) {
        weights_ += one.drawn ? one.weight : 0;
        first_seeds_ += one.mutant.empty() ? wanted_first(one) : 0;
        by_reservation_.push_back(by_reservation_.size());
        first_chunks_.push_back(std::max(one.first_chunk, opening_end_));
        opening_end_ = first_chunks_.back() + opening_chunks(one);
    }
    auto const product = std::ranges::find_if(
        manifest.scenarios,
        [](const reports::CampaignScenario& one) { return one.mutant.empty(); });
    auto const planted = static_cast<std::size_t>(product - manifest.scenarios.begin());
    first_product_chunk_ = planted < first_chunks_.size() ? first_chunks_[planted] : opening_end_;
    std::ranges::stable_sort(by_reservation_, {},
                             [&](std::size_t i) { return manifest.scenarios[i].chunks_reserved; });
    if (manifest.seeds > 0) {
        // Every scenario runs its opening chunks, even if the campaign has fewer seeds in total.
        std::uint64_t const later =
            weights_ > 0 && manifest.seeds > first_seeds_ ? manifest.seeds - first_seeds_ : 0;
        end_ = opening_end_ + (later + seeds_per_chunk - 1) / seeds_per_chunk;
        last_chunk_seeds_ =
            later % seeds_per_chunk == 0 ? seeds_per_chunk : later % seeds_per_chunk;
    } else if (weights_ == 0) {
        end_ = opening_end_;
        last_chunk_seeds_ = seeds_per_chunk;
    }
}

std::optional<std::size_t> SeedPlan::opened_by(std::uint64_t chunk) const {
    auto const begun = static_cast<std::size_t>(std::ranges::upper_bound(first_chunks_, chunk) -
                                                first_chunks_.begin());
    if (begun == 0 ||
        chunk - first_chunks_[begun - 1] >= opening_chunks(manifest_.scenarios[begun - 1])) {
        return std::nullopt;
    }
    return begun - 1;
}

bool SeedPlan::has_swarms() const {
    return std::ranges::find(is_swarm_, true) != is_swarm_.end();
}

bool SeedPlan::has(std::uint64_t chunk) const {
    return chunk < opening_end_ ? opened_by(chunk).has_value()
                                : chunk < end_.value_or(reports::first_search_chunk);
}

std::optional<std::uint64_t> SeedPlan::chunks_of(std::uint32_t shard, std::uint32_t shards) const {
    if (!end_) {
        return std::nullopt;
    }
    auto const below = [&](std::uint64_t end) { return (end + shards - 1 - shard) / shards; };
    std::uint64_t count = below(*end_) - below(opening_end_);
    for (std::size_t i = 0; i < first_chunks_.size(); ++i) {
        count += below(first_chunks_[i] + opening_chunks(manifest_.scenarios[i])) -
                 below(first_chunks_[i]);
    }
    return count;
}

std::optional<std::uint64_t> SeedPlan::listed_seed(std::uint64_t k) const {
    std::optional<std::size_t> const scenario = opened_by(k / seeds_per_chunk);
    if (!scenario) {
        return std::nullopt;
    }
    const std::vector<std::uint64_t>& list = manifest_.scenarios[*scenario].listed_seeds;
    std::uint64_t const place = k - first_chunks_[*scenario] * seeds_per_chunk;
    return place < list.size() ? std::optional{list[place]} : std::nullopt;
}

bool SeedPlan::is_listed(std::uint64_t k) const {
    return listed_seed(k).has_value();
}

std::uint64_t SeedPlan::seed_at(std::uint64_t k) const {
    return listed_seed(k).value_or(derived_seed(manifest_.campaign_seed, k));
}

std::uint64_t SeedPlan::opening_seeds(std::size_t scenario) const {
    const reports::CampaignScenario& one = manifest_.scenarios[scenario];
    return std::max<std::uint64_t>(
        {first_share(scenario), one.listed_seeds.size(), one.seeds_first > 0 ? 1U : 0U});
}

std::uint64_t SeedPlan::first_share(std::size_t scenario) const {
    std::uint64_t const wanted = wanted_first(manifest_.scenarios[scenario]);
    bool const is_scarce = manifest_.seeds > 0 && manifest_.seeds < first_seeds_;
    if (!manifest_.scenarios[scenario].mutant.empty() || !is_scarce) {
        return wanted;
    }
    // Each share is the difference of two rounded prefix sums, so the shares add up exactly.
    std::uint64_t before = 0;
    for (std::size_t i = 0; i < scenario; ++i) {
        const reports::CampaignScenario& one = manifest_.scenarios[i];
        before += one.mutant.empty() ? wanted_first(one) : 0;
    }
    return (before + wanted) * manifest_.seeds / first_seeds_ -
           before * manifest_.seeds / first_seeds_;
}

ChunkPlan SeedPlan::at(std::uint64_t chunk) const {
    ChunkPlan plan;
    plan.chunk = chunk;
    plan.first_k = chunk * seeds_per_chunk;
    std::uint64_t const drawn =
        broker::mix64(broker::fold64(broker::mix64(manifest_.campaign_seed), chunk));
    plan.twice = chunk == first_chunks_.front() || chunk == first_product_chunk_ ||
                 (drawn >> 32U) % twice_one_in == 0;
    if (std::optional<std::size_t> const scenario = opened_by(chunk)) {
        std::uint64_t const before = (chunk - first_chunks_[*scenario]) * seeds_per_chunk;
        plan.scenario = *scenario;
        plan.seeds = std::min(opening_seeds(*scenario) - before, seeds_per_chunk);
    } else {
        plan.seeds = end_ && chunk + 1 == *end_ ? last_chunk_seeds_ : seeds_per_chunk;
        plan.scenario = reserved_for(chunk).value_or(drawn_by_weight(drawn));
    }
    plan.of_swarm = is_swarm_[plan.scenario];
    return plan;
}

std::optional<std::size_t> SeedPlan::reserved_for(std::uint64_t chunk) const {
    std::uint64_t const later = chunk - opening_end_;
    if (later % reserved_one_in != reserved_one_in - 1) {
        return std::nullopt;
    }
    std::uint64_t left = later / reserved_one_in;
    for (std::size_t const i : by_reservation_) {
        if (left < manifest_.scenarios[i].chunks_reserved) {
            return i;
        }
        left -= manifest_.scenarios[i].chunks_reserved;
    }
    return std::nullopt;
}

std::size_t SeedPlan::drawn_by_weight(std::uint64_t drawn) const {
    std::uint64_t left = drawn % std::max<std::uint64_t>(weights_, 1);
    for (std::size_t i = 0; i < manifest_.scenarios.size(); ++i) {
        const reports::CampaignScenario& one = manifest_.scenarios[i];
        std::uint64_t const weight = one.drawn ? one.weight : 0;
        if (left < weight) {
            return i;
        }
        left -= weight;
    }
    return 0;
}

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
