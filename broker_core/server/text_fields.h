// Splits the text files of a data directory into lines, words and numbers.
//
// Nothing here reports an error. A reader writes the text again from what it has understood, and
// accepts a file only if the two are equal.
#pragma once

#include "broker_core/base/bytes.h"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <string_view>

namespace broker::server {

inline std::string_view as_text(ByteSpan bytes) {
    return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}

/// Removes the text up to the first separator, and the separator. Returns that text.
inline std::string_view take_field(std::string_view& text, char separator) {
    std::string_view const field = text.substr(0, text.find(separator));
    text.remove_prefix(std::min(field.size() + 1, text.size()));
    return field;
}

inline constexpr int hexadecimal = 16;

/// Removes the first word. Returns its number; 0 if it is none.
template <class Number = std::uint32_t>
Number take_number(std::string_view& words, int base = 10) {
    std::string_view const word = take_field(words, ' ');
    Number number = 0;
    (void)std::from_chars(word.data(), word.data() + word.size(), number, base);
    return number;
}

}  // namespace broker::server
