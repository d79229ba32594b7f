// StepWatchers: the elements of a plan that look at every step of a broker.
//
// A plan has thousands of elements, and dozens may be armed at a time. Most steps concern none of
// them, which this list tells without a look at their much larger state.
#pragma once

#include "faults/fault.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

namespace brokersim {

struct StepWatcher {
    std::uint32_t element = 0;
    bool is_active = false;          // a fault that watches steps; else an armed element
    std::optional<ArmOn> waits_for;  // work in flight; none if it counts disk operations
};

class StepWatchers {
public:
    [[nodiscard]] bool empty() const { return watchers_.empty(); }

    void add(const StepWatcher& watcher) { watchers_.insert(behind(watcher.element), watcher); }
    void remove(std::uint32_t element) {
        std::erase_if(watchers_, [=](const StepWatcher& each) { return each.element == element; });
    }
    void remove_armed() {
        std::erase_if(watchers_, [](const StepWatcher& each) { return !each.is_active; });
    }
    /// Visits them in the order of the plan. `acts` may add and remove watchers, and must then
    /// return true.
    template <class Acts>
    void for_each(Acts acts) {
        for (auto at = watchers_.cbegin(); at != watchers_.cend();) {
            StepWatcher const watcher = *at;
            at = acts(watcher) ? behind(watcher.element) : at + 1;
        }
    }

private:
    [[nodiscard]] std::vector<StepWatcher>::const_iterator behind(std::uint32_t element) const {
        return std::ranges::upper_bound(watchers_, element, {}, &StepWatcher::element);
    }

    std::vector<StepWatcher> watchers_;  // ascending by element
};

}  // namespace brokersim
