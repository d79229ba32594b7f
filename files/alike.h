// Texts that people and their programs take for one: "OK." and "ok", "Müller" in either way to
// write its accent, 12 and 12.0.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace brokersim {

/// The same for all texts that differ only in letter case, accents, full-width letters, kinds and
/// numbers of spaces, a last period, or in how they write whole numbers.
std::string folded(std::string_view text);

/// The text with a name for each character that cannot be seen, such as <U+00A0>.
std::string visible(std::string_view text);
/// The same for the beginning of a text that may be long.
std::string visible_excerpt(std::string_view text);

bool is_utf8(std::string_view text);

struct Quotes {
    std::string_view open;
    std::string_view close;
};
/// What people and programs write around texts, Python around bytes too: b'm0'.
inline constexpr std::array all_quotes{Quotes{"\"", "\""},
                                       Quotes{"'", "'"},
                                       Quotes{"b'", "'"},
                                       Quotes{"b\"", "\""},
                                       Quotes{"“", "”"},
                                       Quotes{"„", "“"},
                                       Quotes{"„", "”"},
                                       Quotes{"‘", "’"},
                                       Quotes{"«", "»"},
                                       Quotes{"`", "`"},
                                       Quotes{"bytearray(b'", "')"}};

/// The text inside one pair of quotes of any kind; other texts as they are.
std::string_view unquoted(std::string_view text);

/// Finds a text of each list that a program has probably made from one text: by a change that
/// folded() undoes, by quotes, escapes or another encoding, by rounding a number, or by making a
/// date. first, second: texts that only this list has.
std::optional<std::pair<std::string_view, std::string_view>> find_alike(
    const std::vector<std::string_view>& first, const std::vector<std::string_view>& second);

}  // namespace brokersim
