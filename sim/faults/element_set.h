// ElementSet: some elements of a plan, by their numbers.
//
// A plan has thousands of elements with a large state each, and an event concerns a few of them.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

namespace brokersim {

class ElementSet {
public:
    void add(std::uint32_t element) {
        auto const at = std::ranges::lower_bound(elements_, element);
        if (at == elements_.end() || *at != element) {
            elements_.insert(at, element);
        }
    }
    void remove(std::uint32_t element) {
        auto const at = std::ranges::lower_bound(elements_, element);
        if (at != elements_.end() && *at == element) {
            elements_.erase(at);
        }
    }
    /// Visits them in the order of the plan. `visit` may add and remove elements.
    template <class Visit>
    void for_each(Visit visit) {
        for (auto at = elements_.cbegin(); at != elements_.cend();) {
            std::uint32_t const element = *at;
            visit(element);
            at = std::ranges::upper_bound(elements_, element);
        }
    }

private:
    std::vector<std::uint32_t> elements_;  // ascending
};

}  // namespace brokersim
