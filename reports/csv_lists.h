// The two lists that people have of a run: what was sent, with its answers, and what was received.
#pragma once

#include "reports/csv_answers.h"
#include "reports/csv_columns.h"
#include "reports/history.h"

#include <tl/expected.hpp>

#include <cstdint>
#include <iosfwd>
#include <string>
#include <vector>

namespace brokersim::reports {

/// One line of a list.
struct CsvMessage {
    std::string value;
    std::string partition;                    // empty: not known
    std::int64_t offset = absent;             // of the acknowledgement, or of the record
    CsvOutcome outcome = CsvOutcome::stored;  // of sent ones
    bool acked = true;                        // of sent ones: not if the outcome is another one
    std::string topic = {};                   // empty: not known
    std::size_t answer = 0;                   // tells unknown answers apart
};

struct CsvList {
    std::vector<CsvMessage> messages;
    std::vector<CsvField> roles;
    std::string separator;
    std::size_t empty = 0;  // lines without a message
    bool has_heading = false;
    bool is_named = false;        // an option names its columns
    bool ignores_places = false;  // numbers that cannot be the offsets of these messages
    std::string question = {};    // about the first unknown answer
    bool has_questions = false;   // there are other unknown answers

    [[nodiscard]] bool has(CsvField role) const;
    /// "partition, offset, value (separated by comma)"
    [[nodiscard]] std::string in_words() const;
};

struct CsvLists {
    CsvList sent;
    CsvList received;
    std::string note = {};                          // what may be wrong with them; empty: nothing
    std::vector<CsvField> roles_with_offsets = {};  // as in CsvSheets
};

/// What messages of the two lists are that differ only in spelling, such as "Apple" and "apple".
enum class Alike : std::uint8_t { doubtful, different };

/// Reads both lists. The error says what to do if the messages cannot be found, or are doubtful.
[[nodiscard]] tl::expected<CsvLists, std::string> read_lists(std::istream& sent,
                                                             std::istream& received,
                                                             const CsvColumns& columns,
                                                             Alike alike);

}  // namespace brokersim::reports
