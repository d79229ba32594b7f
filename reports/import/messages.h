// The messages of both lists, each with its partition and offset where the lists give them.
#pragma once

#include "reports/history.h"
#include "reports/import/columns.h"

#include <span>

namespace brokersim::reports::lists {

enum class Answer : std::uint8_t {
    stored,
    failed,   // failed or unanswered: the message may or may not be in the log
    aborted,  // its transaction was aborted
    unclear,  // only the user can tell
};
/// The answer of each row. Without an answer column, a message counts as stored unless its offset
/// is missing. offsets: one per row; empty if the list has none.
[[nodiscard]] std::vector<Answer> read_answers(const Table& table, const Reading& reading,
                                               std::span<const std::int64_t> offsets);
/// The cell without the characters that are syntax in the value of --sent-columns.
[[nodiscard]] std::string as_option_word(std::string_view cell);

struct Message {
    ValueId value = no_value;
    TextId topic = 0;             // 0: not known
    std::int32_t partition = -1;  // negative: not known
    Answer answer = Answer::stored;
    std::int64_t offset = absent;
    std::uint32_t row = 0;  // of its table
};

struct List {
    Reading reading;
    const Table* table = nullptr;
    std::vector<Message> messages = {};
    bool has_offsets = false;
    bool has_partitions = false;
};

struct Lists {
    Names names;
    Texts topics;
    List sent;
    List received;
    std::vector<std::string> warnings;  // they do not prevent a verdict
};

/// Why `check` gives no verdict.
struct Question {
    /// One way to go on, for which `check` prints the command.
    struct Choice {
        std::string when;
        Reading sent;
        Reading received;
    };
    std::string text;
    std::vector<Choice> choices = {};
    bool asks_formats = false;  // choices_text() then suggests some
    bool is_about_transactions = false;
};

/// Fills the messages of two lists that have a reading and a table. If one list lacks a message's
/// topic or partition, copies it from the other list.
[[nodiscard]] std::expected<Lists, Question> read_messages(List sent, List received);

}  // namespace brokersim::reports::lists
