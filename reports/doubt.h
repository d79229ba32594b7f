// Doubt: what the recorder of a history did not know, if its header does not say.
//
// Recorders of ordinary clients see no retries, no rebalances and no control entries. Without the
// word `unknown` in their header, sound logs would be called doubled or torn.
#pragma once

#include "reports/finding.h"
#include "reports/history.h"

#include <string>

namespace brokersim::reports {

/// Sets what `unknown` leaves open, by what the ops have:
///   retries     unknown if no send has `attempts` or `max_copies`
///   rebalances  unknown if a consumer subscribes, or if no poll has `from`
///   control     unknown if no drain has `control`, no broker was observed, and the header does not
///               say whether the log is `contiguous`
void doubt(History& history);

/// One line per unknown thing that explained something in this judgement, with the way to record
/// it; and one per anomaly that a missing word in the header would explain.
[[nodiscard]] std::string doubt_text(const History& history, const Judgement& judgement);

/// Why a history without anomalies proves nothing about its acknowledgements; empty if it does.
[[nodiscard]] std::string why_unproven(const History& history, const Judgement& judgement);

/// Names a drain whose recorder did not know its range, so that its anomalies mean nothing; empty
/// if there is none.
[[nodiscard]] std::string unbounded_drain(const History& history);

/// Two names of clients or keys that a person would take for one, with what they are here; empty if
/// there are none.
[[nodiscard]] std::string similar_names(const Names& names);

}  // namespace brokersim::reports
