// Fills in the process or partition that an asynchronous producer could not record for a send, so
// that its invocation and completion pair up (J2).
#pragma once

#include "reports/history.h"
#include "reports/history/pairing.h"

#include <optional>

namespace brokersim::reports {

/// Changes nothing unless the history has one of these:
///   - A process, such as a callback thread, that only completes the sends of others. Each
///     completion gets the process of its invocation. Returns an error if one has none.
///   - A key "TOPIC/-1" that no consumer reads. The message gets the partition of its other line,
///     else the one where it was read. Returns an error if an acknowledged message has no partition
///     in either line: the partition decides whether it is lost.
[[nodiscard]] std::optional<Malformed> tie_loose_sends(History& history);

}  // namespace brokersim::reports
