// Searcher: chooses the next run of a guided search from the feedback of the earlier ones.
//
// A bug shows only in runs that reach its code or state, so the search spends time on the
// features that few runs have had. Beside fresh seeds, it varies the owner of a rare feature at the
// moment of that feature.
#pragma once

#include "broker_core/base/random.h"
#include "scenarios/src/format/variation.h"
#include "sim/search/feedback.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <set>
#include <unordered_map>
#include <vector>

namespace brokersim {

struct SearchInput {
    std::uint32_t scenario = 0;  // index among the scenarios of the search
    std::uint64_t seed = 0;
    Variation variation = {};

    friend auto operator<=>(const SearchInput&, const SearchInput&) = default;
};

/// Uniform in [0, 1).
inline double draw_fraction(broker::Random& random) {
    return std::ldexp(static_cast<double>(random.next() >> 11U), -53);
}

class WeightedChoice {
public:
    void add(double weight) { sums_.push_back(total() + weight); }
    [[nodiscard]] double total() const { return sums_.empty() ? 0 : sums_.back(); }
    /// Requires total() > 0.
    [[nodiscard]] std::size_t draw(broker::Random& random) const {
        auto const chosen = std::ranges::upper_bound(sums_, draw_fraction(random) * total());
        return static_cast<std::size_t>(chosen - sums_.begin());
    }

private:
    std::vector<double> sums_;
};

// FeatureTable: how many runs have had each feature, and which run owns it. The owner is a cheap
// run with the feature that has seldom been varied. The owners are the corpus.

class FeatureTable {
public:
    /// The features among which pick() draws.
    enum class Pool : std::uint8_t { all, aims };
    struct Pick {
        SearchInput input;
        Time moment;  // of the feature in that run
    };

    /// Sets the addresses of the blocks in Pool::aims.
    void aim_at(std::set<std::uint64_t> blocks) { aims_ = std::move(blocks); }
    /// Counts a run. If an input is given, it may become an owner.
    void add_run(const Feedback& feedback, const SearchInput* input);
    /// Draws a feature, most likely a rare one. nullopt: no feature of the pool has an owner.
    [[nodiscard]] std::optional<Pick> pick(Pool pool, broker::Random& random);
    /// Those with the rarest features come first.
    [[nodiscard]] std::vector<SearchInput> owners() const;

private:
    struct Owner {
        SearchInput input;
        double cost_ns = 0;
        std::uint32_t picks = 0;

        [[nodiscard]] double burden() const { return cost_ns * (1 + picks / 4.0); }
    };
    struct Row {
        Feature feature;
        double runs = 0;
        std::uint32_t picks = 0;
        std::shared_ptr<Owner> owner = {};
        Time moment = {};
    };
    /// Ranking visits all rows, so one ranking serves several picks.
    struct Ranking {
        WeightedChoice choice;
        std::uint32_t picks_left = 0;
    };

    [[nodiscard]] Ranking rank(Pool pool) const;

    std::vector<Row> rows_;
    std::unordered_map<std::uint64_t, std::size_t> row_of_;  // by the number of the feature
    std::set<std::uint64_t> aims_;
    std::array<Ranking, 2> rankings_;  // by pool
};

class Searcher {
public:
    /// planned: the campaign has chosen the run.
    enum class Origin : std::uint8_t { fresh, varied, carried, planned };
    struct Trial {
        SearchInput input;
        Origin origin = Origin::fresh;
    };

    /// weights: of each scenario in a random campaign; 0: it is not searched.
    Searcher(std::uint64_t seed, const std::vector<std::uint64_t>& weights);

    /// Adds runs of an earlier search. They get half of the time until all are played.
    void carry(const std::vector<SearchInput>& corpus);
    /// Gives half of the varied runs to the blocks at these addresses.
    void aim_at(std::set<std::uint64_t> blocks) { features_.aim_at(std::move(blocks)); }
    /// Several trials may be under way at once.
    [[nodiscard]] Trial next();
    /// passed: only such a run is varied.
    void learn(const Trial& trial, const Feedback& feedback, bool passed);
    /// The runs that are worth carrying to the next search, the best first.
    [[nodiscard]] std::vector<SearchInput> corpus() const;

private:
    [[nodiscard]] double spent_ns(Origin origin) const {
        return spent_ns_[static_cast<std::size_t>(origin)];
    }
    [[nodiscard]] std::optional<FeatureTable::Pick> pick();
    [[nodiscard]] VariationStep draw_step(Time moment);

    broker::Random fresh_;  // draws as a random search does, so that the two compare well
    broker::Random random_;
    std::vector<std::uint64_t> weights_;
    WeightedChoice scenarios_;
    FeatureTable features_;
    std::deque<SearchInput> carried_;
    std::array<double, 4> spent_ns_{};  // by origin
    std::uint64_t runs_ = 0;
};

}  // namespace brokersim
