// Infers what the recorder of a history did not know, if its header does not say.
//
// Recorders of ordinary clients see no retries, no rebalances and no control entries. Without the
// word `unknown` in their header, sound logs would be called doubled or torn.
#pragma once

#include "reports/history/history.h"

namespace brokersim::reports {

/// The knowledge of a recorder, as far as its ops prove it.
struct Evidence {
    bool attempts = false;
    bool positions = false;    // where consumers fetched
    bool subscribes = false;   // a consumer is member of a group
    bool log_content = false;  // what stands at offsets without record
};

[[nodiscard]] Evidence evidence_of(const History& history);

/// Sets what `unknown` leaves open, by what the ops have:
///   retries     unknown if no send has `attempts` or `max_copies`
///   rebalances  unknown if a consumer subscribes, or if no poll has `from`
///   control     unknown if no drain has `control`, no broker was observed, and the header does not
///               say whether the log is `contiguous`
void infer_unknowns(History& history);

}  // namespace brokersim::reports
