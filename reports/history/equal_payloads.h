// Maps payloads to messages: detects payloads that the recorder altered, and distinguishes messages
// with equal payloads by offset or, failing that, by count.
//
// The judge identifies a message by its value. If a producer sends "ping" fifty times, tell_apart()
// gives each message a unique name, such as "ping [3 of 50]", before the judge runs:
//   - A message gets the record at its acknowledged offset, if that record has its payload.
//   - Messages without an acknowledged offset each get one of the remaining records, in order. They
//     are marked as counted (History::count_only), so that no rule relies on this guess.
//   - Surplus records count as duplicates of the messages whose retries explain them, or else of
//     the next message in the log.
// So if the log has only k records for n equal acknowledged messages, n - k of them count as lost.
#pragma once

#include "reports/history.h"

#include <cstddef>
#include <string>

namespace brokersim::reports {

struct EqualPayloads {
    std::size_t payloads = 0;  // payloads sent more than once to one partition
    std::size_t messages = 0;  // messages with such a payload
    std::size_t counted = 0;   // those messages that no offset identifies
    bool as_written = false;   // config `as_written`: skip the changed_payload() check
};

/// Detects a payload that the recorder probably altered, which a cluster does not do: "007" was
/// sent but never read, and 7 was read but never sent. Returns a sentence that names both, or an
/// empty string if there is no such pair.
[[nodiscard]] std::string changed_payload(const History& history);

/// Gives unique names to messages with equal payloads. Linear in the size of the history.
EqualPayloads tell_apart(History& history);

}  // namespace brokersim::reports
