// edlib computes the Levenshtein distance.
#include "files/suggest.h"

#include "files/glib.h"

#include <algorithm>
#include <edlib.h>
#include <tuple>

namespace brokersim {
namespace {

/// Longer words are not misspelled keywords.
constexpr std::size_t longest_word = 64;

std::size_t distance_as_written(std::string_view from, std::string_view to) {
    EdlibAlignResult const found =
        edlibAlign(from.begin(), static_cast<int>(from.size()), to.begin(),
                   static_cast<int>(to.size()), edlibDefaultAlignConfig());
    edlibFreeAlignResult(found);
    bool const is_swap = found.editDistance == 2 && std::ranges::is_permutation(from, to);
    return is_swap ? 1 : static_cast<std::size_t>(found.editDistance);
}

std::string plain(std::string_view word) {
    std::string made = lower_case(word);
    std::erase_if(made, [](char c) { return std::string_view{"_-. "}.contains(c); });
    return made;
}

}  // namespace

std::string lower_case(std::string_view text) {
    return text.empty() ? "" : taken(g_ascii_strdown(&text.front(), std::ssize(text)));
}

std::string upper_case(std::string_view text) {
    return text.empty() ? "" : taken(g_ascii_strup(&text.front(), std::ssize(text)));
}

std::size_t edit_distance(std::string_view from, std::string_view to) {
    return distance_as_written(plain(from), plain(to));
}

std::optional<std::string> nearest(std::string_view word,
                                   const std::vector<Candidate>& candidates) {
    if (word.size() > longest_word) {
        return std::nullopt;
    }
    // A number is never taken for a misspelling of another number.
    bool const is_number = !word.empty() && word.find_first_not_of("+-.0123456789") == word.npos;
    std::size_t const length = plain(word).size();
    std::size_t const limit = std::max<std::size_t>(1, std::min<std::size_t>(3, length / 3));
    using Rank = std::tuple<std::size_t, bool, std::size_t, bool, std::size_t>;
    std::optional<Rank> best;
    std::string_view found;
    for (const Candidate& candidate : candidates) {
        std::size_t const edits = edit_distance(word, candidate.word);
        if (edits > limit || (is_number && candidate.word != word)) {
            continue;
        }
        bool const other_letter = plain(word.substr(0, 1)) != plain(candidate.word.substr(0, 1));
        std::size_t const size = candidate.word.size();
        Rank const rank{edits, !candidate.preferred, distance_as_written(word, candidate.word),
                        other_letter, size > word.size() ? size - word.size() : word.size() - size};
        if (!best || rank < *best) {
            best = rank;
            found = candidate.word;
        }
    }
    return best ? std::optional{std::string{found}} : std::nullopt;
}

}  // namespace brokersim
