// Pairs invocations with completions where a process has equal sends in flight.
//
// Answers may come in any order, so the lines do not say which send each belongs to. A wrong guess
// would invent a reordering or an early read. The lowest offsets therefore go to the earliest
// invocations: if that pairing contradicts real time, every other one does.
#pragma once

#include "reports/history.h"

#include <cstdint>
#include <utility>
#include <vector>

namespace brokersim::reports {

/// The positions of the ops of one send; History::none: it has no such op.
struct SendOps {
    std::uint32_t invoked = History::none;
    std::uint32_t completed = History::none;
    /// false: the pairing is a guess, so the judge must not check this send's order
    bool has_order = true;
};

using Payload = std::pair<KeyId, ValueId>;

/// Returns the invocation and completion of every send, ordered by the send's first op.
[[nodiscard]] std::vector<SendOps> pair_equal_sends(const History& history);

}  // namespace brokersim::reports
