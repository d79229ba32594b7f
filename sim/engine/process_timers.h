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
        Time deadline = Time::never();  // that it serves, on the clock of the host
        Time at = Time::never();        // of its event, in virtual time
        bool is_late = false;           // a fault has delayed it
        std::uint32_t late_by = 0;      // the element of that fault
    };

    /// The timer that the process waits for. It ignores earlier events.
    [[nodiscard]] const Timer& next() const { return next_; }
    /// Requires timer.deadline < next().deadline.
    void add(const Timer& timer) {
        if (next_.at != Time::never() && !next_.is_late) {
            later_.push_back(next_);
        }
        next_ = timer;
    }
    /// Removes next(), and all others whose time has come.
    void expire(Time now) {
        next_ = Timer{};
        while (!later_.empty() && next_.at == Time::never()) {
            next_ = later_.back().at > now ? later_.back() : Timer{};
            later_.pop_back();
        }
    }
    /// The process ignores the events of all timers so far.
    void clear() {
        next_ = Timer{};
        later_.clear();
    }

private:
    Timer next_;
    std::vector<Timer> later_;  // the earliest deadline is last
};

}  // namespace brokersim
