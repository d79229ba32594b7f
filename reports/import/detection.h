// Chooses among the formats by what two lists have in common.
//
// Every reading of the first list is paired with every reading of the second. A pair fits if its
// lists share a message. It is dropped if
//   1. another pair shares more than twice as many messages: the rest is chance;
//   2. it has no offsets, and another pair has places in both lists, named in at least one;
//   3. its messages are parts of those of another pair, which shares as many and has no more
//      foreign ones. What a consumer received is payload, so it has looked into the payload;
//   4. another pair shares the same messages, and knows the columns of more lists by their names.
// All pairs that remain are judged.
#pragma once

#include "reports/import/columns.h"

namespace brokersim::reports::lists {

/// The text of a list, and what the user says about it.
struct Source {
    std::string_view text;
    FormatOption format;
    ColumnsOption columns;
};

struct ReadingPair {
    Reading sent;
    Reading received;
};

/// The pairs that remain, the plainest first. The error says why there is none.
[[nodiscard]] tl::expected<std::vector<ReadingPair>, std::string> detect(const Source& sent,
                                                                         const Source& received);

}  // namespace brokersim::reports::lists
