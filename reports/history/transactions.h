// Groups the ops of each producer into transactions, whose outcomes become those of their sends
// (J20, J21).
#pragma once

#include "reports/history/pairing.h"

namespace brokersim::reports {

/// Requires the sends of `pairing`. Fills its transactions, and corrects the status of their sends.
/// Returns an error if a process commits or sends offsets without a transaction.
[[nodiscard]] std::optional<Malformed> find_transactions(const History& history, Pairing& pairing);

}  // namespace brokersim::reports
