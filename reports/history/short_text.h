// Reads, compares and converts short texts a word at a time, without a call and without a loop over
// their characters.
#pragma once

#include <bit>
#include <cstdint>
#include <cstring>
#include <string_view>

namespace brokersim::reports {

inline constexpr std::size_t word_bytes = sizeof(std::uint64_t);
inline constexpr std::uint64_t each_byte = 0x0101010101010101ULL;

inline std::uint64_t word_at(const char* at) {
    static_assert(std::endian::native == std::endian::little);
    std::uint64_t word = 0;
    std::memcpy(&word, at, word_bytes);
    return word;
}

/// Packs a text of up to eight bytes into a word. Different texts of equal size give different
/// words.
inline std::uint64_t word_of(std::string_view text) {
    auto const ends = [text]<class Part>(Part first) {
        Part last = 0;
        std::memcpy(&first, &text.front(), sizeof first);
        std::memcpy(&last, &text[text.size() - sizeof last], sizeof last);
        return (std::uint64_t{first} << 32U) | last;
    };
    return text.size() >= 4   ? ends(std::uint32_t{})
           : text.size() >= 2 ? ends(std::uint16_t{})
           : text.size() == 1 ? ends(std::uint8_t{})
                              : 0;
}

/// Like `==`, but compares a word at a time and stops at the first difference.
[[gnu::always_inline]] inline bool is_same_text(std::string_view one, std::string_view other) {
    if (one.size() != other.size()) {
        return false;
    }
    if (one.size() < word_bytes) {
        return word_of(one) == word_of(other);
    }
    std::size_t const last = one.size() - word_bytes;  // may overlap the word before it
    for (std::size_t i = 0; i < last; i += word_bytes) {
        if (word_at(&one[i]) != word_at(&other[i])) {
            return false;
        }
    }
    return word_at(&one[last]) == word_at(&other[last]);
}

/// The top bit of each byte of the word that is no digit.
constexpr std::uint64_t non_digits(std::uint64_t word) {
    std::uint64_t const values = word ^ each_byte * '0';
    return (((values & each_byte * 0x7fU) + each_byte * (0x80U - 10)) | values) & each_byte * 0x80U;
}

/// The decimal number in the first `count` bytes of the word (1 to 8 digits). Each step merges
/// neighbours: digits into pairs, pairs into fours, fours into the result.
constexpr std::uint64_t value_of_digits(std::uint64_t word, unsigned count) {
    word = (word << (64 - 8 * count)) & each_byte * 0x0fU;
    word = ((word * (1 + (10U << 8U))) >> 8U) & 0x00ff00ff00ff00ffULL;
    word = ((word * (1 + (100U << 16U))) >> 16U) & 0x0000ffff0000ffffULL;
    return (word * (1 + (10'000ULL << 32U))) >> 32U;
}

}  // namespace brokersim::reports
