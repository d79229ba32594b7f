// Detects the formats of two lists by the messages that they have in common.
//
// Every reading of the sent list is paired with every reading of the received list. A pair is a
// candidate if its lists share a message. A candidate is dropped if
//   1. another pair shares more than twice as many messages, so its own matches are coincidence;
//   2. it has no offsets, and another pair has offsets in both lists and column names in at least
//      one;
//   3. its messages are substrings of those of another pair, which shares at least as many messages
//      and has no more unsent ones: this pair has split the payload;
//   4. another pair shares the same messages, and has column names for more of its lists.
// All remaining pairs are judged.
#pragma once

#include "reports/import/columns.h"

namespace brokersim::reports::lists {

/// The text of a list, with the user's format and column options for it.
struct Source {
    std::string_view text;
    FormatOption format;
    ColumnsOption columns;
};

struct ReadingPair {
    Reading sent;
    Reading received;
};

/// Returns the plausible pairs of interpretations of the sent and received lists, simplest format
/// first, or the reason why no pair fits.
[[nodiscard]] tl::expected<std::vector<ReadingPair>, std::string> detect(const Source& sent,
                                                                         const Source& received);

}  // namespace brokersim::reports::lists
