// Holds: the overlapping faults that pause one machine or stall its disk, each with its own end
// time. Work waits until the latest end, and all of these faults count as effective.
#pragma once

#include "broker_core/base/time.h"

#include <algorithm>
#include <cstdint>
#include <vector>

namespace brokersim {

using broker::Time;

class Holds {
public:
    void add(std::uint32_t element, Time until) { holds_.push_back(Hold{element, until}); }
    /// Ends the pause or stall of one fault early. Returns whether the fault had one.
    bool remove(std::uint32_t element) {
        return std::erase_if(holds_, [=](const Hold& hold) { return hold.element == element; }) > 0;
    }
    void clear() { holds_.clear(); }
    /// The latest end of all holds; Time::never() if a hold lasts until it is removed.
    [[nodiscard]] Time until() const {
        Time latest{INT64_MIN};
        for (const Hold& hold : holds_) {
            latest = std::max(latest, hold.until);
        }
        return latest;
    }
    [[nodiscard]] bool any() const { return !holds_.empty(); }
    [[nodiscard]] bool at(Time now) const { return any() && now < until(); }
    /// Calls `mark` with the plan index of every fault whose pause or stall lasts beyond `now`.
    template <class Mark>
    void credit(Time now, Mark mark) const {
        for (const Hold& hold : holds_) {
            if (now < hold.until) {
                mark(hold.element);
            }
        }
    }

private:
    struct Hold {
        std::uint32_t element;
        Time until;
    };
    std::vector<Hold> holds_;
};

}  // namespace brokersim
