// SendLimit: limits the number of new messages in any one-second window (`--rate`).
#pragma once

#include "broker_core/base/time.h"

#include <cstdint>
#include <deque>

namespace brokersim {

class SendLimit {
public:
    /// per_second: at least 1.
    explicit SendLimit(std::uint64_t per_second) : per_second_{per_second} {}

    /// The earliest time at which the next message may be sent. It is also valid for a scheduler
    /// clock that lags behind the times given to count().
    [[nodiscard]] broker::Time next() const {
        return sent_.size() < per_second_ ? broker::Time{} : sent_.front() + second;
    }
    void count(broker::Time now) {
        if (sent_.size() == per_second_) {
            sent_.pop_front();
        }
        sent_.push_back(now);
    }

private:
    static constexpr broker::Duration second{1'000'000'000};

    std::uint64_t per_second_;
    std::deque<broker::Time> sent_;  // the send times of the last per_second_ messages
};

}  // namespace brokersim
