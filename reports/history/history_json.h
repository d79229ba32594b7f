// The file format of a history: brokersim-history/1, JSON Lines.
//
//   {"format":"brokersim-history/1","config":{"acks":"all","idempotent":true}}
//   {"process":1,"type":"ok","f":"send","mops":[{"f":"send","key":"t/0","value":"m1","offset":0}]}
//   {"process":"drain","type":"ok","f":"drain","key":"t/0","start":0,"hw":1,"records":[[0,"m1"]]}
//
// Lines are read one by one, so the file itself need not fit in memory. The simulator's sampled
// ends are ops {"process":"sim","type":"info","f":"end","key":K, "start":S,"end":E,"control":N}:
// offsets [S, E) have N control entries and otherwise records. The config key `reader_stops_at`
// means that the reader was told to stop after that many records.
//
// Integers lie within [-2^62, 2^62]; offsets and watermarks reach up to 2^63 - 2^28.
#pragma once

#include "files/text_input.h"
#include "reports/history.h"
#include "reports/history/equal_payloads.h"

#include <expected>
#include <iosfwd>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim::reports {

/// Why a file is not a valid history.
struct ReadError {
    std::string text;  // "file:line: error"

    friend bool operator==(const ReadError&, const ReadError&) = default;
};

/// Reads a whole history, also one of Jepsen's Kafka workload. file: its name in error texts.
/// Unknown keys are ignored. Validates every rule of the format, so judge() never rejects the
/// result as malformed. Never throws because of the content; any bytes give a history or an error.
[[nodiscard]] std::expected<History, ReadError> read_history(std::istream& in,
                                                             std::string_view file);
/// Like the above, but accepts a truncated file, such as a killed recorder leaves, and returns the
/// ops that it has. `cut` receives a description of the truncation, or is empty if there is none.
/// Also applies tie_loose_sends(). With `equal`, it accepts repeated payloads, renames them with
/// tell_apart(), and counts them there.
[[nodiscard]] std::expected<History, ReadError> read_history(TextInput& in, std::string_view file,
                                                             std::string& cut,
                                                             EqualPayloads* equal = nullptr);

/// Writes a history: read_history(write_history(h)) has the same ops, and equal histories give
/// equal bytes, whatever ids their names have.
void write_history(const History& history, std::ostream& out);
/// The first line, without the number of ops.
[[nodiscard]] std::string header_text(const History& history);
[[nodiscard]] std::string history_text(const History& history);
/// Like history_text(), but returns an empty string if the text exceeds `bytes_max`.
[[nodiscard]] std::string history_text_within(const History& history, std::size_t bytes_max);

}  // namespace brokersim::reports
