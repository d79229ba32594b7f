// FeatureTable: how many runs have had each feature, and which run owns it. The owner is a cheap
// run with the feature that has seldom been varied. The owners are the corpus.
#pragma once

#include "sim/search/feedback.h"
#include "sim/search/search_input.h"
#include "sim/search/weighted_choice.h"

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <unordered_map>
#include <vector>

namespace brokersim {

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

}  // namespace brokersim
