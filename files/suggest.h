// Spelling suggestions: finds the allowed word that is nearest to an unknown one.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

struct Candidate {
    std::string_view word;
    bool preferred = false;  // wins a tie; set for a required key that is missing
};

/// These two change only the letters of ASCII.
std::string lower_case(std::string_view text);
std::string upper_case(std::string_view text);

/// The number of insertions, deletions and replacements between two words, ignoring case and
/// separators. If only two letters have changed places, that is one.
std::size_t edit_distance(std::string_view from, std::string_view to);

/// The candidate nearest to `word`, if it is at most max(1, min(3, length / 3)) edits away. Ties:
/// preferred, then fewer edits as written, same first letter, nearest length, order. A number is
/// near to itself only.
std::optional<std::string> nearest(std::string_view word, const std::vector<Candidate>& candidates);

}  // namespace brokersim
