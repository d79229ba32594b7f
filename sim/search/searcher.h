// Searcher: chooses the next run of a guided search from the feedback of the earlier ones.
//
// A bug shows only in runs that reach its code or state, so the search spends its time on the
// features that few runs have had. It draws fresh seeds from the scenarios that yield such
// features, and varies the owner of a rare feature at the moment of that feature.
#pragma once

#include "broker_core/base/random.h"
#include "sim/search/feature_table.h"
#include "sim/search/scenario_shares.h"

#include <array>
#include <cstdint>
#include <deque>
#include <optional>
#include <set>
#include <vector>

namespace brokersim {

/// The yardstick changes these to measure each part of the search.
struct SearchPolicy {
    double varied_share = 0.25;  // of the time
    double state_share = 0;      // of the varied runs: chosen by abstract states, not by branches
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
    Searcher(std::uint64_t seed, const std::vector<std::uint64_t>& weights,
             SearchPolicy policy = {});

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
    [[nodiscard]] VariationStep draw_step(Moment moment);

    broker::Random random_;
    SearchPolicy policy_;
    ScenarioShares shares_;
    FeatureTable features_;
    std::deque<SearchInput> carried_;
    std::array<double, 4> spent_ns_{};  // by origin
    std::uint64_t runs_ = 0;
};

}  // namespace brokersim
