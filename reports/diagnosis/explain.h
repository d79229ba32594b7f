// Explain: what happened to a message, in words for a reader who did not see the run.
#pragma once

#include "reports/diagnosis/diagnosis.h"
#include "reports/diagnosis/timeline.h"
#include "reports/document/document.h"
#include "reports/finding.h"

#include <cstdint>
#include <string>

namespace brokersim::reports {

/// Prints the ladder of one message: a line per station with event, time, host and meaning. A
/// station that was never passed has a line with "never". For a message that is in the log more
/// than once, prints the ladder of each copy and the first station at which they diverge.
std::string ladder_text(const Timeline& timeline, std::uint32_t message);

/// What is known of the cause of a failure, for the console, the explanation and the page.
void write_cause(Document& document, const Diagnosis& diagnosis);

/// The last few changes up to the first violated rule, without the violation's details. Empty if no
/// rule was violated.
std::string changes_before_failure(const Timeline& timeline);

/// The whole explanation of a failure: its cause, the stations of at most three affected messages,
/// and what happened around them.
std::string explain_text(const Timeline& timeline, const Diagnosis& diagnosis);

/// One line: attempts, acknowledgements, reads and losses.
std::string sums_text(const Sums& sums);

/// One sentence: which station is missing, and where the message was lost. For a consumer group, it
/// is group_background().
std::string cause_sentence(const Timeline& timeline, const Diagnosis& diagnosis);

}  // namespace brokersim::reports
