// The statistics of a comparison. Each scenario has its own rate, since campaigns mix them
// differently.
#include "reports/results/comparison.h"

#include <cmath>

namespace brokersim::reports {
namespace {

double ratio(std::uint64_t part, std::uint64_t whole) {
    return whole == 0 ? 0 : static_cast<double>(part) / static_cast<double>(whole);
}

}  // namespace

double chance_of_coincidence(const BugRates& rates) {
    double chance = 1;
    for (const auto& [scenario, rate] : rates) {
        if (rate.runs > 0) {
            chance *= std::pow(ratio(rate.runs, rate.runs + rate.other_runs),
                               static_cast<double>(rate.failed));
        }
    }
    return chance;
}

double failures_expected(const BugRates& rates) {
    double failures = 0;
    for (const auto& [scenario, rate] : rates) {
        failures += static_cast<double>(rate.failed) * ratio(rate.other_runs, rate.runs);
    }
    return failures;
}

std::vector<LessReached> less_reached(const ProbesByScenario& before, const ProbesByScenario& now) {
    struct Sums {
        std::uint64_t runs = 0;
        double expected = 0;
        double variance = 0;  // of expected - runs, if both counts are Poisson
    };
    std::map<std::string, Sums> by_probe;
    for (const auto& [scenario, earlier] : before) {
        auto const later = now.find(scenario);
        if (later == now.end()) {
            continue;
        }
        double const scale = ratio(later->second.runs, earlier.runs);
        for (const auto& [probe, runs] : earlier.reached) {
            Sums& sums = by_probe[probe];
            auto const reached = later->second.reached.find(probe);
            sums.runs += reached == later->second.reached.end() ? 0 : reached->second;
            sums.expected += static_cast<double>(runs) * scale;
            sums.variance += static_cast<double>(runs) * scale * (1 + scale);
        }
    }
    // Four standard deviations, because a campaign has more than a hundred probes.
    constexpr double deviations = 4;
    std::vector<LessReached> less;
    for (const auto& [probe, sums] : by_probe) {
        double const missing = sums.expected - static_cast<double>(sums.runs);
        if (missing > sums.expected / 2 && missing > deviations * std::sqrt(sums.variance)) {
            less.push_back({probe, sums.runs, sums.expected});
        }
    }
    return less;
}

}  // namespace brokersim::reports
