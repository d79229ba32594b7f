// ProcessTimers: the timer events of one process that are in the queue of the scheduler.
//
// The queue cannot withdraw an event. When a short deadline, such as a group commit, precedes a
// long one, the event of the long one stays in the queue and serves again afterwards. Otherwise
// each group commit would leave another event for the election timeout.
#pragma once

#include "broker_core/base/time.h"

#include <cstdint>
#include <vector>

namespace brokersim {

using broker::Time;

class ProcessTimers {
public:
    struct Timer {
        Time deadline = Time::never();  // the requested deadline, on the host's clock
        Time at = Time::never();        // when the event fires, in virtual time
        bool is_late = false;           // a fault has delayed it
        std::uint32_t late_by = 0;      // index of that fault in the plan
    };

    /// The timer that the process waits for. Timer events before its time are ignored.
    [[nodiscard]] const Timer& next() const { return next_; }
    /// Requires timer.deadline < next().deadline.
    void add(const Timer& timer) {
        if (next_.at != Time::never() && !next_.is_late) {
            later_.push_back(next_);
        }
        next_ = timer;
    }
    /// Removes next(), and all other timers that are due at `now`.
    void expire(Time now) {
        next_ = Timer{};
        while (!later_.empty() && next_.at == Time::never()) {
            next_ = later_.back().at > now ? later_.back() : Timer{};
            later_.pop_back();
        }
    }
    /// Forgets all timers, so that the process ignores their events.
    void clear() {
        next_ = Timer{};
        later_.clear();
    }

private:
    Timer next_;
    std::vector<Timer> later_;  // the earliest deadline is last
};

}  // namespace brokersim
