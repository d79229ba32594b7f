// ScenarioShares: divides the time for fresh seeds among the scenarios. A scenario's share is its
// weight times the rarity that its recent runs have yielded per second.
#pragma once

#include "broker_core/base/random.h"

#include <cstdint>
#include <vector>

namespace brokersim {

class ScenarioShares {
public:
    /// At least one weight must be positive.
    explicit ScenarioShares(const std::vector<std::uint64_t>& weights);

    [[nodiscard]] bool is_searched(std::uint32_t scenario) const {
        return scenarios_[scenario].weight > 0;
    }
    [[nodiscard]] std::uint32_t draw(broker::Random& random) const;
    void add_run(std::uint32_t scenario, double cost_ns, double rarity);

private:
    struct Share {
        double weight = 0;
        double runs = 0;
        double spent_ns = 0;
        // Sums in which older runs count less.
        double recent_rarity = 0;
        double recent_ns = 0;
    };

    std::vector<Share> scenarios_;
    double spent_ns_ = 0;
};

}  // namespace brokersim
