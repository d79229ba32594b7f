// Parses one cell beside a payload: a number, a partition, or a word of an answer.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim::reports::lists {

/// 12, -1, and 12.0 as pandas prints it.
[[nodiscard]] std::optional<std::int64_t> plain_number(std::string_view cell);
/// Also 1.2E+01, and 1,200 with any mark between the thousands, as spreadsheets print them.
[[nodiscard]] std::optional<std::int64_t> formatted_number(std::string_view cell);

struct PartitionCell {
    std::string_view topic;    // empty: the cell names none
    std::int32_t number = -1;  // negative: the message got no partition
};
/// Reads 0, orders-0 and orders [0].
[[nodiscard]] std::optional<PartitionCell> partition_cell(std::string_view cell);

enum class Word : std::uint8_t {
    stored,
    sent,  // stored, unless other answers of its column say more
    failed,
    aborted,  // with its transaction
    yes,
    no,
    none,     // None, null: no error, or no answer
    nothing,  // an empty cell, N/A
    number,
    unknown,
};
[[nodiscard]] Word word_of(std::string_view cell);
/// Whether a cell under "partition" or "offset" says that the message has none.
[[nodiscard]] bool says_no_place(std::string_view cell);

/// The words of a folded text.
[[nodiscard]] std::vector<std::string> words_in(std::string_view text);
/// vocabulary: words between blanks.
[[nodiscard]] bool is_in(std::string_view vocabulary, std::string_view word);
[[nodiscard]] bool contains_any(std::string_view text, std::string_view vocabulary);

}  // namespace brokersim::reports::lists
