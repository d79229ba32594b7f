// Exposed: the high watermarks that brokers reported for one partition (rules 17 and 18).
// They are collected during one walk over the history.
#pragma once

#include "reports/history/running_maximum.h"

#include <algorithm>
#include <cstdint>
#include <vector>

namespace brokersim::reports {

/// The high watermarks that clients saw for one key since the last budget_exceeded. Keeps a running
/// maximum for each epoch, so that largest() is a binary search.
class Exposed {
public:
    /// The largest watermark shown before `position` in `epoch` or an earlier one. A watermark
    /// without an epoch compares with all. absent: none.
    [[nodiscard]] std::int64_t largest(std::uint32_t position, std::int64_t epoch) const {
        std::int64_t result = absent;
        for (const Lane& lane : lanes_) {
            if (lane.epoch == absent || epoch == absent || lane.epoch <= epoch) {
                result = std::max(result, lane.shown.before(position));
            }
        }
        return result;
    }

    [[nodiscard]] std::int64_t maximum() const { return maximum_; }

    void show(std::uint32_t position, std::int64_t epoch, std::int64_t hw) {
        maximum_ = std::max(maximum_, hw);
        auto lane = std::find_if(lanes_.rbegin(), lanes_.rend(),
                                 [&](const Lane& other) { return other.epoch == epoch; });
        Lane& chosen = lane == lanes_.rend() ? lanes_.emplace_back(Lane{epoch, {}}) : *lane;
        chosen.shown.raise(position, hw);
    }

    void forget() {
        lanes_.clear();
        maximum_ = absent;
    }

private:
    struct Lane {
        std::int64_t epoch;
        RunningMaximum shown;
    };

    std::vector<Lane> lanes_;  // one per epoch, in the order of appearance
    std::int64_t maximum_ = absent;
};

}  // namespace brokersim::reports
