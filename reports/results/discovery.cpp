// Rarefaction and extrapolation of the discovery curve.
#include "reports/results/discovery.h"

#include <algorithm>
#include <cmath>

namespace brokersim::reports {

double Discovery::seen_with(double share) const {
    auto seen = static_cast<double>(certain);
    for (std::uint64_t const runs : sightings) {
        seen += 1 - std::pow(1 - share, static_cast<double>(runs));
    }
    return seen;
}

std::uint64_t Discovery::seen_once() const {
    return static_cast<std::uint64_t>(std::ranges::count(sightings, 1U));
}

double Discovery::more_if_doubled() const {
    auto const once = static_cast<double>(seen_once());
    auto const twice = static_cast<double>(std::ranges::count(sightings, 2U));
    double const unseen = once * once / (2 * std::max(twice, 1.0));
    return once == 0 ? 0 : unseen * (1 - std::exp(-once / unseen));
}

}  // namespace brokersim::reports
