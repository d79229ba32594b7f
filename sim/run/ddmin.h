// ddmin: Zeller and Hildebrandt, "Simplifying and Isolating Failure-Inducing Input" (2002).
#pragma once

#include <algorithm>
#include <cstddef>
#include <vector>

namespace brokersim {

/// Drops parts of a list as long as `holds` says that the rest still fails. The result is 1-minimal
/// unless `is_stopped` ended the search.
template <class T, class IsStopped, class Holds>
std::vector<T> ddmin(std::vector<T> list, IsStopped is_stopped, Holds holds) {
    std::size_t parts = 1;
    while (!list.empty() && !is_stopped()) {
        std::size_t const size = (list.size() + parts - 1) / parts;
        bool reduced = false;
        for (std::size_t first = 0; first < list.size(); first += size) {
            std::vector<T> rest = list;
            std::size_t const last = std::min(first + size, rest.size());
            rest.erase(rest.begin() + static_cast<std::ptrdiff_t>(first),
                       rest.begin() + static_cast<std::ptrdiff_t>(last));
            if (holds(rest)) {
                list = std::move(rest);
                reduced = true;
                break;
            }
        }
        if (reduced) {
            parts = std::max<std::size_t>(parts - 1, 1);
            parts = std::min(parts, std::max<std::size_t>(list.size(), 1));
        } else if (parts >= list.size()) {
            break;
        } else {
            parts = std::min(parts * 2, list.size());
        }
    }
    return list;
}

}  // namespace brokersim
