// Gaps in the final read of a history. Without it, the judge cannot see a loss that follows the
// last poll.
#pragma once

#include "reports/history.h"

#include <string>

namespace brokersim::reports {

struct FinalReadGap {
    /// The recorder tried to read a key and could not, so the history cannot pass.
    bool has_failed = false;
    /// A remark for the headline, such as "no final read". Empty if every key with acknowledged or
    /// polled messages was drained.
    std::string text;
};

/// A deleted key needs no final read.
[[nodiscard]] FinalReadGap final_read_gap(const History& history);

}  // namespace brokersim::reports
