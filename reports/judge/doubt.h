// Tells the user where gaps in a recording weaken its verdict, and how to record what is missing.
#pragma once

#include "reports/history/history.h"
#include "reports/judge/finding.h"

#include <string>

namespace brokersim::reports {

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
