// Infers what the recorder of a history did not know, if its header does not say.
//
// Ordinary clients see no retries, no rebalances and no control entries. Unless the judge knows
// that, it reports duplicates and gaps in a correct log.
#pragma once

#include "reports/history.h"

namespace brokersim::reports {

/// The kinds of information that the ops of a history contain.
struct Evidence {
    bool attempts = false;
    bool positions = false;    // a poll has its fetch offset (`from`)
    bool subscribes = false;   // a consumer is member of a group
    bool log_content = false;  // the history lists control entries or observes brokers
};

[[nodiscard]] Evidence evidence_of(const History& history);

/// Sets what `unknown` leaves open, by what the ops have:
///   retries     unknown if no send has `attempts` or `max_copies`
///   rebalances  unknown if a consumer subscribes, or if no poll has `from`
///   control     unknown if no drain has `control`, no broker was observed, and the header does not
///               say whether the log is `contiguous`
void infer_unknowns(History& history);

}  // namespace brokersim::reports
