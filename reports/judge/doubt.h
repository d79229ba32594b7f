// Tells the user where gaps in a recording weaken its verdict, and how to record what is missing.
#pragma once

#include "reports/finding.h"
#include "reports/history.h"

#include <string>

namespace brokersim::reports {

/// Advice on recording: one line for each kind of note that missing information caused, and one for
/// each kind of anomaly that a setting in the header might explain.
[[nodiscard]] std::string doubt_text(const History& history, const Judgement& judgement);

/// Why a history without anomalies proves nothing about its acknowledgements; empty if it does.
[[nodiscard]] std::string why_unproven(const History& history, const Judgement& judgement);

/// A message about a drain with a negative `start` or `hw`, which makes its anomalies meaningless;
/// empty if there is no such drain.
[[nodiscard]] std::string unbounded_drain(const History& history);

/// A warning about two process names or two keys that look like spellings of one name; empty if
/// there are none.
[[nodiscard]] std::string similar_names(const Names& names);

}  // namespace brokersim::reports
