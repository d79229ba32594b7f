// The searches that reductions share: for a shorter list, and for a lower number.
#pragma once

#include "sim/run/candidate.h"
#include "sim/run/ddmin.h"

#include <algorithm>
#include <cstdint>
#include <vector>

namespace brokersim {

/// ddmin() that ends when the shrinker is stopped.
template <class T, class Holds>
std::vector<T> minimised(std::vector<T> list, Candidates& candidates, Holds holds) {
    return ddmin(std::move(list), [&] { return candidates.stopped(); }, holds);
}

/// Binary search for roughly the smallest number in [low, high] for which `holds` is true; exact
/// for small numbers. Even if `holds` is not monotonic, the result is `high` or a number that
/// passed.
template <class Holds>
std::int64_t lowest(std::int64_t low, std::int64_t high, Candidates& candidates, Holds holds) {
    if (low < high && holds(low)) {
        return low;
    }
    constexpr std::int64_t precision = 16;
    while (high - low > std::max<std::int64_t>(high / precision, 1) && !candidates.stopped()) {
        std::int64_t const middle = low + (high - low) / 2;
        if (holds(middle)) {
            high = middle;
        } else {
            low = middle;
        }
    }
    return high;
}

/// Sets one fixed number of a scenario to the lowest that still fails.
template <class Set>
void reduce_number(Candidates& candidates, std::int64_t low, std::int64_t now, Set set) {
    lowest(low, now, candidates, [&](std::int64_t value) {
        Scenario candidate = candidates.best();
        set(candidate, value);
        return candidates.attempt(candidate);
    });
}

}  // namespace brokersim
