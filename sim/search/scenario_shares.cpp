// Estimates each scenario's yield and cost.
#include "sim/search/scenario_shares.h"

#include "sim/search/weighted_choice.h"

namespace brokersim {

ScenarioShares::ScenarioShares(const std::vector<std::uint64_t>& weights) {
    for (std::uint64_t const weight : weights) {
        scenarios_.push_back({.weight = static_cast<double>(weight)});
    }
}

std::uint32_t ScenarioShares::draw(broker::Random& random) const {
    // Each scenario starts with some imaginary runs of the mean yield, so none starves.
    constexpr double usual_cost_ns = 5e6;
    constexpr double prior_ns = 4 * usual_cost_ns;
    double all_rarity = 1e-9;
    double all_ns = 1;
    for (const Share& each : scenarios_) {
        all_rarity += each.recent_rarity;
        all_ns += each.recent_ns;
    }
    WeightedChoice choice;
    for (const Share& each : scenarios_) {
        double const cost_ns = (each.spent_ns + usual_cost_ns) / (each.runs + 1);
        double const yield =
            (each.recent_rarity + all_rarity / all_ns * prior_ns) / (each.recent_ns + prior_ns);
        choice.add(each.weight * yield / cost_ns);
    }
    return static_cast<std::uint32_t>(choice.draw(random));
}

void ScenarioShares::add_run(std::uint32_t scenario, double cost_ns, double rarity) {
    spent_ns_ += cost_ns;
    double const kept = std::exp(-2 * cost_ns / spent_ns_);
    for (Share& each : scenarios_) {
        each.recent_rarity *= kept;
        each.recent_ns *= kept;
    }
    Share& share = scenarios_[scenario];
    share.runs += 1;
    share.spent_ns += cost_ns;
    share.recent_rarity += rarity;
    share.recent_ns += cost_ns;
}

}  // namespace brokersim
