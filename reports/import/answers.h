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
    /// Several different answers count as successes only because offsets accompany them. One of
    /// them may really mean an abort.
    bool is_by_offsets = false;
};

/// offsets: one per row; empty if the list has none. If the list has no answer column, a message
/// counts as stored unless its offset is missing.
[[nodiscard]] Answers read_answers(const Table& table, const Reading& reading,
                                   std::span<const std::int64_t> offsets);

}  // namespace brokersim::reports::lists
