// The messages of two lists, each with its place in a log as far as the lists tell.
#pragma once

#include "reports/history/history.h"
#include "reports/import/answers.h"
#include "reports/import/detection.h"

namespace brokersim::reports::lists {

struct Message {
    ValueId value = no_value;
    TextId topic = 0;             // 0: not known
    std::int32_t partition = -1;  // negative: not known
    Answer answer = Answer::stored;
    std::int64_t offset = absent;
};

struct List {
    Reading reading;
    std::vector<Message> messages = {};
    std::size_t empty_rows = 0;   // without a message
    bool has_offsets = false;     // that are places
    bool has_partitions = false;  // likewise
    bool ignores_places = false;  // its numbers cannot be the places of these messages
    bool is_unfinished = false;   // as Table::is_unfinished
};

struct Lists {
    Names names;
    Texts topics;
    List sent;
    List received;
    Answers answers;  // without by_row
    std::string warning;
};

/// Why `check` gives no verdict.
struct Question {
    enum class Kind : std::uint8_t { misfit, answers, transactions, other };
    std::string text;
    Kind kind = Kind::other;
};

/// Reads both lists in these readings. Numbers that cannot be places are dropped or asked for. A
/// message takes the topic and the partition that its list lacks from the other list.
[[nodiscard]] tl::expected<Lists, Question> read_messages(const Source& sent,
                                                          const Source& received,
                                                          const ReadingPair& pair);

}  // namespace brokersim::reports::lists
