// How single cells of people's lists are meant: numbers, answers, and words for "nothing".
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace brokersim::reports {

/// A whole number from 0 to offset_max, also as programs print it that keep all numbers as
/// floating-point ones: 12.0 or 1.2E+01.
[[nodiscard]] std::optional<std::int64_t> csv_number(std::string_view text);

/// Whether the cell has no content, or a word for that, such as n/a, NaN and NULL.
[[nodiscard]] bool is_missing(std::string_view cell);

/// The same, also with marks between the thousands, as spreadsheets show it: 1.230, 1,230, 1'230.
/// What 1.000 is depends on its column: here it is 1000.
[[nodiscard]] std::optional<std::int64_t> csv_grouped_number(std::string_view text);

/// Whether the cell is a number, in one of these forms, that is too large for an offset.
[[nodiscard]] bool is_above_offset_max(std::string_view cell);

/// What an answer says about its message, as far as it does not depend on its column.
enum class CsvWord : std::uint8_t {
    stored,
    weakly_stored,  // "sent" and "accepted": not if other messages were "acked"
    failed,
    yes,
    no,
    number,
    none,     // "None": no error, or no answer
    nothing,  // an empty cell
    unknown,
};
[[nodiscard]] CsvWord csv_word(std::string_view cell);

/// The number of a partition: 0 of "orders-0", "orders/0" and "[0]". Empty if there is none.
[[nodiscard]] std::string csv_partition(std::string_view cell);
/// The topic in the name of a partition: "orders" of "orders-0". Empty if there is none.
[[nodiscard]] std::string csv_topic(std::string_view cell);

/// A number in this text that a spreadsheet has rounded, such as 1.23457E+11; empty if there is
/// none.
[[nodiscard]] std::string_view rounded_number(std::string_view text);

[[nodiscard]] bool has_digit(std::string_view cell);

}  // namespace brokersim::reports
