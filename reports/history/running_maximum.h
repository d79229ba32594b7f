// RunningMaximum: the highest offset that the ops of a history had shown, at each position.
#pragma once

#include "reports/history.h"

#include <algorithm>
#include <cstdint>
#include <vector>

namespace brokersim::reports {

class RunningMaximum {
public:
    /// Requires ascending positions.
    void raise(std::uint32_t position, std::int64_t offset) {
        if (rises_.empty() || rises_.back().offset < offset) {
            rises_.push_back({position, offset});
        }
    }
    /// The highest offset of the ops before `position`; absent if there is none.
    [[nodiscard]] std::int64_t before(std::uint32_t position) const {
        auto const next = std::ranges::lower_bound(rises_, position, {}, &Rise::position);
        return next == rises_.begin() ? absent : std::prev(next)->offset;
    }
    /// The position of the first op with this offset or a higher one. Requires that there is one.
    [[nodiscard]] std::uint32_t first_reaching(std::int64_t offset) const {
        return std::ranges::lower_bound(rises_, offset, {}, &Rise::offset)->position;
    }

private:
    struct Rise {
        std::uint32_t position;
        std::int64_t offset;
    };
    std::vector<Rise> rises_;
};

}  // namespace brokersim::reports
