// StepWatchers: the elements of a plan that look at every step of a broker.
//
// A plan has thousands of elements, and dozens may be armed at a time. Most steps concern none of
// them, which this list tells without a look at their much larger state.
#pragma once

#include "faults/fault.h"
#include "sim/faults/cluster_view.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

namespace brokersim {

struct StepWatcher {
    std::uint32_t element = 0;
    bool is_active = false;              // a fault that watches steps; else an armed element
    std::optional<ArmOn> waits_for;      // work in flight; none if it counts disk operations
    std::optional<std::uint32_t> leads;  // the partition, if its leader is the target
};

/// What armed elements ask about a host after its step. Dozens ask the same, so it keeps the
/// answers.
class HostAnswers {
public:
    HostAnswers(const ClusterView& cluster, std::uint32_t host) : cluster_{cluster}, host_{host} {}

    /// Whether the host has the work and the role that the armed element waits for.
    bool fits(const StepWatcher& armed) {
        return (!armed.waits_for || has(*armed.waits_for)) && (!armed.leads || leads(*armed.leads));
    }
    /// A fault has acted.
    void forget() {
        known_ = 0;
        asked_partition_.reset();
    }

private:
    bool has(ArmOn work) {
        std::uint32_t const bit = 1U << static_cast<unsigned>(work);
        if ((known_ & bit) == 0) {
            known_ |= bit;
            present_ = cluster_.in_flight(host_, work) ? present_ | bit : present_ & ~bit;
        }
        return (present_ & bit) != 0;
    }
    bool leads(std::uint32_t partition) {
        if (asked_partition_ != partition) {
            asked_partition_ = partition;
            leads_ = cluster_.leader_of(partition) == host_;
        }
        return leads_;
    }

    const ClusterView& cluster_;
    std::uint32_t host_;
    std::uint32_t known_ = 0;  // bits of ArmOn
    std::uint32_t present_ = 0;
    std::optional<std::uint32_t> asked_partition_;
    bool leads_ = false;  // that partition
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
