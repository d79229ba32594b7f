// A search in long sorted lists for places that are nearly always close to their end.
#pragma once

#include <cstddef>

namespace brokersim {

/// The first position at which `is_before` is false, or the size of the list; in steps logarithmic
/// in the distance from the end. Requires that it is true of a prefix only.
template <class List, class IsBefore>
std::size_t partition_position_from_end(const List& list, IsBefore is_before) {
    std::size_t low = 0;
    std::size_t high = list.size();
    for (std::size_t step = 1; high >= step; step *= 2) {
        if (is_before(list[high - step])) {
            low = high - step + 1;
            break;
        }
        high -= step;
    }
    while (low < high) {
        std::size_t const middle = low + (high - low) / 2;
        if (is_before(list[middle])) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

/// The same as an iterator, as std::partition_point.
template <class List, class IsBefore>
auto partition_point_from_end(List& list, IsBefore is_before) {
    return list.begin() + static_cast<std::ptrdiff_t>(partition_position_from_end(list, is_before));
}

}  // namespace brokersim
