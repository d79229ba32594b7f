// Decides from the answer columns of the sent list whether the broker stored each message.
#pragma once

#include "reports/import/columns.h"

namespace brokersim::reports::lists {

enum class Answer : std::uint8_t {
    stored,
    failed,   // failed or unanswered: the message may or may not be in the log
    aborted,  // its transaction was aborted
    open,     // ambiguous: None in a column that also has ok means either no error or no reply
    unknown,  // an unrecognised answer: `check` must ask the user
};

struct Answers {
    std::vector<Answer> by_row;
    /// The question to ask about an unrecognised answer; empty if all answers are recognised.
    std::string question;
    /// Whether several different answer words count as successes only because their rows have
    /// offsets. One of the words may really mean an aborted transaction.
    bool is_by_offsets = false;
};

/// Decides for each row of the sent list whether the broker stored its message. Without an answer
/// column, a message counts as stored unless its offset is missing. offsets: one per row; empty if
/// the list has none.
[[nodiscard]] Answers read_answers(const Table& table, const Reading& reading,
                                   std::span<const std::int64_t> offsets);

}  // namespace brokersim::reports::lists
