// Weighs features by the inverse square of their runs, and divides the time among fresh seeds,
// varied runs and a carried corpus.
#include "sim/search/searcher.h"

#include <algorithm>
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

Searcher::Searcher(std::uint64_t seed, const std::vector<std::uint64_t>& weights)
    : fresh_{seed, "search"}, random_{seed, "search.vary"}, weights_{weights} {
    for (std::uint64_t const weight : weights) {
        scenarios_.add(static_cast<double>(weight));
    }
}

void Searcher::carry(const std::vector<SearchInput>& corpus) {
    carried_.insert(carried_.end(), corpus.begin(), corpus.end());
}

Searcher::Trial Searcher::next() {
    constexpr std::uint64_t runs_before_varying = 300;  // until then every feature seems rare
    constexpr double varied_share = 0.25;               // of the time
    double const own_ns = spent_ns(Origin::fresh) + spent_ns(Origin::varied);
    if (!carried_.empty() && spent_ns(Origin::carried) <= own_ns) {
        Trial trial{std::move(carried_.front()), Origin::carried};
        carried_.pop_front();
        return trial;
    }
    if (runs_ >= runs_before_varying && spent_ns(Origin::varied) < varied_share * own_ns) {
        if (std::optional<FeatureTable::Pick> picked = pick()) {
            picked->input.variation.push_back(draw_step(picked->moment));
            return {std::move(picked->input), Origin::varied};
        }
    }
    return {{static_cast<std::uint32_t>(scenarios_.draw(fresh_)), fresh_.next()}, Origin::fresh};
}

std::optional<FeatureTable::Pick> Searcher::pick() {
    using Pool = FeatureTable::Pool;
    if (random_.below(2) == 0) {
        if (std::optional<FeatureTable::Pick> aimed = features_.pick(Pool::aims, random_)) {
            return aimed;
        }
    }
    return features_.pick(Pool::all, random_);
}

VariationStep Searcher::draw_step(Time moment) {
    using enum VariationStep::Kind;
    constexpr std::array kinds{settings, settings, settings, future, future, drop, drop};
    VariationStep::Kind const kind = kinds[random_.below(kinds.size())];
    std::int64_t at_ns = moment.nanoseconds();
    // Some futures begin earlier, so that the run may come to the feature in another way.
    if (kind == future && random_.below(2) == 0) {
        at_ns -= std::min(random_.log_uniform(1'000'000, 2'000'000'000), at_ns);
    }
    return {kind, Time{} + Duration{at_ns / 1000 * 1000}, random_.next() >> 32U};
}

void Searcher::learn(const Trial& trial, const Feedback& feedback, bool passed) {
    const SearchInput& input = trial.input;
    auto const cost_ns = static_cast<double>(feedback.cpu_ns + 1);
    ++runs_;
    spent_ns_[static_cast<std::size_t>(trial.origin)] += cost_ns;
    bool const may_vary =
        passed && weights_[input.scenario] > 0 && input.variation.size() < variation_steps_max;
    features_.add_run(feedback, may_vary ? &input : nullptr);
}

std::vector<SearchInput> Searcher::corpus() const {
    constexpr std::size_t entries_max = 5000;  // about a minute of runs
    std::vector<SearchInput> inputs = features_.owners();
    inputs.insert(inputs.end(), carried_.begin(), carried_.end());
    inputs.resize(std::min(inputs.size(), entries_max));
    return inputs;
}

}  // namespace brokersim
