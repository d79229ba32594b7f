// A search in long sorted lists for places that are nearly always close to their end.
#pragma once

#include <algorithm>
#include <cstddef>

namespace brokersim {

/// As std::partition_point, in steps logarithmic in the distance from the end.
template <class List, class IsBefore>
auto partition_point_from_end(List& list, IsBefore is_before) {
    auto end = list.end();
    for (std::ptrdiff_t step = 1; end - list.begin() >= step; step *= 2) {
        if (is_before(end[-step])) {
            return std::partition_point(end - step + 1, end, is_before);
        }
        end -= step;
    }
    return std::partition_point(list.begin(), end, is_before);
}

}  // namespace brokersim
