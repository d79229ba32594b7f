// Which payloads are one message: finds those that a program changed, and tells equal ones apart by
// their offsets, or counts them.
//
// The judge identifies a message by its value. Where a program sends "ping" fifty times, this file
// gives the messages names of their own, "ping [3 of 50]", before they are judged:
//   - A message whose acknowledged offset has that payload is that record.
//   - Of the others, only their number is known. Each gets one of the remaining records, in order,
//     and is marked as counted (History::count_only), so that no rule relies on which one.
//   - What remains then are more records than messages: copies of those whose attempts explain
//     them, or else of the next one in the log.
// So n messages of which k are found are n - k losses, whichever they are.
#pragma once

#include "reports/history/history.h"

#include <cstddef>
#include <string>

namespace brokersim::reports {

struct EqualPayloads {
    std::size_t payloads = 0;  // that were sent more than once to one partition
    std::size_t messages = 0;  // that have one of them
    std::size_t counted = 0;   // of these: not told apart by an offset
    bool as_written = false;   // no program changed them: alike ones are different messages
};

/// Finds a payload that was sent, but not read, and one that was read, but not sent, if a program
/// has probably made one of the other: "007" and 7. A cluster does not do that. Returns both in
/// words; empty: there are none.
[[nodiscard]] std::string changed_payload(const History& history);

/// Renames the messages with equal payloads. Takes time in proportion to the history.
EqualPayloads tell_apart(History& history);

}  // namespace brokersim::reports
