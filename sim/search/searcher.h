// Searcher: chooses the next run of a guided search from the feedback of the earlier ones.
//
// A bug shows only in runs that reach its code or state, so the search spends time on the
// features that few runs have had. Beside fresh seeds, it varies the owner of a rare feature at the
// moment of that feature.
#pragma once

#include "broker_core/base/random.h"
#include "sim/search/feature_table.h"
#include "sim/search/weighted_choice.h"

#include <array>
#include <cstdint>
#include <deque>
#include <optional>
#include <set>
#include <vector>

namespace brokersim {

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
