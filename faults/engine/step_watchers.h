// StepWatchers: the plan elements that must be checked after every step of a broker.
//
// A plan has thousands of elements, and dozens may be armed at a time. Most steps concern none of
// them, and this compact list shows that without touching their much larger state.
#pragma once

#include "faults/engine/reach.h"
#include "faults/fault.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

namespace brokersim {

struct StepWatcher {
    std::uint32_t element = 0;
    bool is_active = false;              // true: an active fault; false: an armed element
    std::uint32_t waits_for = 0;         // bit_of() the awaited kind of work; 0: none
    std::optional<std::uint32_t> leads;  // set if the fault targets this partition's leader
    /// Set if the fault targets a follower or learner of this partition.
    std::optional<std::uint32_t> needs_leader;
};

class StepWatchers {
public:
    [[nodiscard]] bool empty() const { return watchers_.empty(); }

    void add(const StepWatcher& watcher) {
        watchers_.insert(behind(watcher.element), watcher);
        note(watcher);
    }
    void remove(std::uint32_t element) {
        remove_if([=](const StepWatcher& each) { return each.element == element; });
    }
    void remove_armed() {
        remove_if([](const StepWatcher& each) { return !each.is_active; });
    }
    /// Calls `acts`, in plan order, for each fault whose awaited work and target role the host may
    /// have now. `acts` must return true if it changes the cluster or the watchers.
    template <class Acts>
    void for_each_concerned(const ClusterView& cluster, std::uint32_t host, Acts acts) {
        std::uint32_t idle = idle_work(cluster, host);
        if (idle == awaited_ && all_wait_) {
            return;
        }
        for (auto at = watchers_.cbegin(); at != watchers_.cend();) {
            if ((at->waits_for & idle) != 0) {
                ++at;
                continue;
            }
            StepWatcher const watcher = *at++;
            bool const may_have_role =
                (!watcher.leads || cluster.leader_of(*watcher.leads) == host) &&
                (!watcher.needs_leader || cluster.leader_of(*watcher.needs_leader));
            if (may_have_role && acts(watcher)) {
                idle = idle_work(cluster, host);
                at = behind(watcher.element);
            }
        }
    }

private:
    [[nodiscard]] std::vector<StepWatcher>::const_iterator behind(std::uint32_t element) const {
        return std::ranges::upper_bound(watchers_, element, {}, &StepWatcher::element);
    }
    /// A bit mask of the kinds of work that faults wait for, but that the host does not have in
    /// flight.
    [[nodiscard]] std::uint32_t idle_work(const ClusterView& cluster, std::uint32_t host) const {
        return awaited_ & ~cluster.in_flight(host, awaited_);
    }
    template <class Goes>
    void remove_if(Goes goes) {
        if (std::erase_if(watchers_, goes) == 0) {
            return;
        }
        awaited_ = 0;
        all_wait_ = true;
        for (const StepWatcher& watcher : watchers_) {
            note(watcher);
        }
    }
    void note(const StepWatcher& watcher) {
        awaited_ |= watcher.waits_for;
        all_wait_ = all_wait_ && watcher.waits_for != 0;
    }

    std::vector<StepWatcher> watchers_;  // ascending by element
    std::uint32_t awaited_ = 0;          // the union of all waits_for
    bool all_wait_ = true;               // whether every watcher waits for some work
};

}  // namespace brokersim
