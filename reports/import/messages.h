// The messages of both lists, each with its position (partition and offset) where the lists give
// it.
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
    std::size_t empty_rows = 0;  // rows without a message
    bool has_offsets = false;  // the list has an offset column that passed the plausibility checks
    bool has_partitions = false;     // the same for a partition column
    bool ignores_positions = false;  // its offset column failed those checks and is ignored
    bool is_unfinished = false;      // see Table::is_unfinished
};

struct Lists {
    Names names;
    Texts topics;
    List sent;
    List received;
    Answers answers;  // its by_row is empty, because each Message holds its own answer
    std::string warning;
};

/// Why `check` gives no verdict.
struct Question {
    enum class Kind : std::uint8_t { misfit, answers, transactions, other };
    std::string text;
    Kind kind = Kind::other;
};

/// Parses both lists with the given readings. Drops, or asks about, numbers that cannot be
/// partitions and offsets. If one list lacks a message's topic or partition, copies it from the
/// other list.
[[nodiscard]] tl::expected<Lists, Question> read_messages(const Source& sent,
                                                          const Source& received,
                                                          const ReadingPair& pair);

}  // namespace brokersim::reports::lists
