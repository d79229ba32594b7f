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

/// The number of insertions, deletions, replacements and swaps of adjacent letters between two
/// words, ignoring case, `_` and `-` (optimal string alignment).
std::size_t edit_distance(std::string_view from, std::string_view to);

/// The candidate nearest to `word`, if it is at most max(1, min(3, length / 3)) edits away. Ties:
/// preferred, then fewer edits as written, same first letter, nearest length, order. A number is
/// near to itself only.
std::optional<std::string> nearest(std::string_view word, const std::vector<Candidate>& candidates);

}  // namespace brokersim
