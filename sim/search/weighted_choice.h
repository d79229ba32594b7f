// WeightedChoice: draws an index with a chance in proportion to its weight.
#pragma once

#include "broker_core/base/random.h"

#include <algorithm>
#include <cmath>
#include <vector>

namespace brokersim {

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

}  // namespace brokersim
