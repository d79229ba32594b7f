// Texts that people and their programs take for one: "OK." and "ok", "Müller" in either way to
// write its accent, 12 and 12.0.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace brokersim {

/// The same for all texts that differ only in letter case, accents, full-width letters, kinds and
/// numbers of spaces, a last period, or in how they write whole numbers.
std::string folded(std::string_view text);

/// The text inside one pair of quotes of any kind, Python's b'm0' too; other texts as they are.
std::string_view unquoted(std::string_view text);

/// Finds a text of each list that a program has probably made from one text: by a change that
/// folded() undoes, by quotes, escapes or another encoding, by rounding a number, or by making a
/// date. first, second: texts that only this list has.
std::optional<std::pair<std::string_view, std::string_view>> find_alike(
    const std::vector<std::string_view>& first, const std::vector<std::string_view>& second);

}  // namespace brokersim
