// Parses the cells that accompany a payload: numbers, partitions and answer words.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace brokersim::reports::lists {

/// Parses an integer: 12, -1, or 12.0 as pandas prints it.
[[nodiscard]] std::optional<std::int64_t> plain_number(std::string_view cell);
/// Like plain_number(), but also parses spreadsheet forms: 1.2E+01, and 1,200 with any thousands
/// separator.
[[nodiscard]] std::optional<std::int64_t> formatted_number(std::string_view cell);

struct PartitionCell {
    std::string_view topic;    // empty if the cell names no topic
    std::int32_t number = -1;  // negative: the message got no partition
};
/// Parses the forms "0", "orders-0" and "orders [0]".
[[nodiscard]] std::optional<PartitionCell> partition_cell(std::string_view cell);

/// The meaning of an answer cell, taken by itself.
enum class Word : std::uint8_t {
    stored,
    failed,
    aborted,  // the transaction was aborted
    yes,
    no,
    none,     // None, null: no error, or no answer
    nothing,  // an empty cell, N/A
    number,
    unknown,
};
[[nodiscard]] Word word_of(std::string_view cell);
/// Whether a partition or offset cell holds a placeholder (None, N/A, an error) instead of a
/// number.
[[nodiscard]] bool is_placeholder(std::string_view cell);

/// The words of a text, with one blank between them and no punctuation.
[[nodiscard]] std::string words_in(std::string text);

}  // namespace brokersim::reports::lists
