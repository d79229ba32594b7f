// The outcome of each sent message, by the answers of its list.
#pragma once

#include "reports/import/columns.h"

namespace brokersim::reports::lists {

enum class Answer : std::uint8_t {
    stored,
    failed,   // or not answered: the message may be in the log or not
    aborted,  // with its transaction
    open,     // stored or failed: None beside ok is no error, or no answer
    unknown,  // only the user can tell
};

struct Answers {
    std::vector<Answer> by_row;
    /// About the first answer whose meaning is unknown; empty: there is none.
    std::string question;
    /// Offsets decided what several different answers mean. One of them may be an abort.
    bool is_by_offsets = false;
};

/// offsets: by row; empty if the list has none. Without a column of answers, a message is stored
/// unless its offset is missing.
[[nodiscard]] Answers read_answers(const Table& table, const Reading& reading,
                                   std::span<const std::int64_t> offsets);

}  // namespace brokersim::reports::lists
