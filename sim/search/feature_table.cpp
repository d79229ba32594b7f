// Weighs features by the inverse square of their runs.
#include "sim/search/feature_table.h"

#include <unordered_set>

namespace brokersim {
namespace {

/// That a block ran more often says less than that it ran at all.
double importance(Feature feature) {
    return feature.level() > 0 ? 0.25 : 1;
}

}  // namespace

void FeatureTable::add_run(const Feedback& feedback, const SearchInput* input) {
    std::shared_ptr<Owner> candidate;
    if (input != nullptr) {
        // Long variations count as dear, because they leave few steps.
        double const steps = static_cast<double>(input->variation.size());
        candidate = std::make_shared<Owner>(
            Owner{*input, static_cast<double>(feedback.cpu_ns + 1) * (1 + steps / 4)});
    }
    for (const Sighting& sighting : feedback.sightings) {
        auto const [at, is_new] = row_of_.try_emplace(sighting.feature.number(), rows_.size());
        if (is_new) {
            rows_.push_back({sighting.feature});
        }
        Row& row = rows_[at->second];
        row.runs += sighting.runs;
        if (candidate && (!row.owner || candidate->burden() < row.owner->burden())) {
            row.owner = candidate;
            row.moment = sighting.at;
        }
    }
}

FeatureTable::Ranking FeatureTable::rank(Pool pool) const {
    Ranking ranking{.choice = {}, .picks_left = 32};
    for (const Row& row : rows_) {
        double const count = row.runs + row.picks;
        bool const is_in_pool = pool == Pool::all || aims_.contains(row.feature.address());
        ranking.choice.add(row.owner && is_in_pool
                               ? importance(row.feature) / (count * count * row.owner->burden())
                               : 0);
    }
    return ranking;
}

std::optional<FeatureTable::Pick> FeatureTable::pick(Pool pool, broker::Random& random) {
    Ranking& ranking = rankings_[static_cast<std::size_t>(pool)];
    if (ranking.picks_left == 0) {
        ranking = rank(pool);
    }
    --ranking.picks_left;
    if (ranking.choice.total() <= 0) {
        return std::nullopt;
    }
    Row& row = rows_[ranking.choice.draw(random)];
    ++row.picks;
    ++row.owner->picks;
    return Pick{row.owner->input, row.moment};
}

std::vector<SearchInput> FeatureTable::owners() const {
    std::vector<const Row*> owned;
    for (const Row& row : rows_) {
        if (row.owner) {
            owned.push_back(&row);
        }
    }
    std::ranges::stable_sort(owned, {},
                             [](const Row* row) { return row->runs / importance(row->feature); });
    std::vector<SearchInput> inputs;
    std::unordered_set<const Owner*> seen;
    for (const Row* const row : owned) {
        if (seen.insert(row->owner.get()).second) {
            inputs.push_back(row->owner->input);
        }
    }
    return inputs;
}

}  // namespace brokersim
