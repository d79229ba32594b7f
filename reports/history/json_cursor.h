// Reads plain JSON token by token, without a tree: ASCII strings without escapes, integers, and at
// most one space behind a comma or a colon. That is how programs print it.
//
// At any other input the cursor gives up: from then on it matches nothing and returns empty values,
// so a caller checks for failure only once, at the end.
#pragma once

#include "reports/history/decimal.h"
#include "reports/history/history.h"
#include "reports/history/short_text.h"

#include <array>
#include <bit>
#include <cstdint>
#include <cstring>
#include <string_view>

#if defined(__SSE2__)
#include <emmintrin.h>
#endif

namespace brokersim::reports {

/// skip_plain_characters() may read up to this many bytes, counted from the position it returns.
inline constexpr std::size_t vector_bytes = 2 * word_bytes;

using ByteVector [[gnu::vector_size(vector_bytes)]] = signed char;

/// The index of the first byte that a comparison has set; vector_bytes if there is none.
inline unsigned first_set(ByteVector flags) {
#if defined(__SSE2__)
    auto const bits = static_cast<unsigned>(_mm_movemask_epi8(std::bit_cast<__m128i>(flags)));
    return bits == 0 ? unsigned{vector_bytes} : static_cast<unsigned>(std::countr_zero(bits));
#else
    auto const [low, high] = std::bit_cast<std::array<std::uint64_t, 2>>(flags);
    return static_cast<unsigned>(low != 0 ? std::countr_zero(low) : 64 + std::countr_zero(high)) /
           8;
#endif
}

/// The first quote, backslash, control character or non-ASCII byte; tests a vector at a time.
inline const char* skip_plain_characters(const char* at) {
    for (;; at += vector_bytes) {
        ByteVector bytes{};
        std::memcpy(&bytes, at, vector_bytes);
        // Flipping bit 1 swaps the quote with the space, so that one comparison finds the quote,
        // control characters and non-ASCII bytes, which are negative.
        unsigned const index = first_set(((bytes ^ 2) < '!') | (bytes == '\\'));
        if (index != vector_bytes) {
            return at + index;
        }
    }
}

/// A constant text that the cursor compares as one to four words.
struct JsonToken {
    static constexpr std::size_t bytes_max = 4 * word_bytes;

    // NOLINTNEXTLINE(google-explicit-constructor): a string literal is a token
    consteval JsonToken(const char* literal) { append(literal); }

    consteval JsonToken& append(std::string_view text) {
        for (char const c : text) {
            std::size_t const shift = 8 * (size % word_bytes);
            words.at(size / word_bytes) |= std::uint64_t{static_cast<unsigned char>(c)} << shift;
            masks.at(size / word_bytes) |= std::uint64_t{0xff} << shift;
            ++size;
        }
        return *this;
    }

    std::array<std::uint64_t, 4> words{};
    std::array<std::uint64_t, 4> masks{};
    std::size_t size = 0;
};

/// Several tokens in a row, as programs print them: without spaces, or with one behind each comma
/// and colon.
struct JsonPhrase {
    // NOLINTNEXTLINE(google-explicit-constructor): a string literal is a phrase
    consteval JsonPhrase(const char* literal) : compact{literal} {
        for (char const& c : std::string_view{literal}) {
            spaced.append({&c, 1}).append(c == ',' || c == ':' ? " " : "");
        }
    }

    JsonToken compact;
    JsonToken spaced = "";
};

class JsonCursor {
public:
    /// The text must end with a line feed, from which JsonToken::bytes_max bytes must be readable.
    explicit JsonCursor(const char* text) : at_{text} {}

    void give_up() { at_ = nothing.data(); }
    void require(bool condition) {
        if (!condition) [[unlikely]] {
            give_up();
        }
    }
    /// Whether the cursor understood the whole line.
    [[nodiscard]] bool is_at_end() const { return *at_ == '\n'; }
    [[nodiscard]] const char* place() const { return at_; }
    [[nodiscard]] bool is_at_string() const { return *at_ == '"'; }

    // Each take function consumes its argument if the input continues with it, and returns whether
    // it did.
    bool take(char mark) {
        if (*at_ != mark) {
            return false;
        }
        ++at_;
        return true;
    }
    bool take(const JsonToken& token) {
        auto const has_word = [&](std::size_t i) {
            return (word_at(at_ + i * word_bytes) & token.masks[i]) == token.words[i];
        };
        if (!has_word(0) || !has_word(1) || !has_word(2) || !has_word(3)) {
            return false;
        }
        at_ += token.size;
        return true;
    }
    /// Accepts the compact or the spaced form. The compact form must not be a prefix of the other.
    bool take_phrase(const JsonPhrase& phrase) {
        return take(phrase.compact) || take(phrase.spaced);
    }
    /// The text must have no line feed and no zero byte, so that the comparison ends in the line.
    bool take_text(std::string_view text) {
        if (!is_same_text({at_, text.size()}, text)) {
            return false;
        }
        at_ += text.size();
        return true;
    }
    /// Consumes the mark and one optional space.
    bool take_separator(char mark) {
        if (!take(mark)) {
            return false;
        }
        take(' ');
        return true;
    }

    /// Enters an array or an object. Returns whether it has a first child, else leaves it again.
    bool enter(char opening, char closing) {
        require(take(opening));
        return !take(closing);
    }
    /// Call after a child. Returns true if another child follows, else consumes `closing`.
    bool next(char closing) {
        if (take_separator(',')) {
            return true;
        }
        require(take(closing));
        return false;
    }

    std::string_view string() {
        if (take('"')) [[likely]] {
            const char* const begin = at_;
            at_ = skip_plain_characters(begin);
            if (take('"')) [[likely]] {
                return {begin, at_ - 1};
            }
        }
        give_up();
        return {};
    }

    /// Parses an integer from -number_max to `most`. Leaves a fraction or exponent unread, so that
    /// the caller finds no separator and gives up.
    std::int64_t integer(std::int64_t most) {
        // Parses up to seven digits without a loop, which avoids branch mispredictions.
        std::uint64_t const word = word_at(at_);
        if (std::uint64_t const ends = non_digits(word); ends != 0 && is_digit(*at_)) [[likely]] {
            unsigned const count = static_cast<unsigned>(std::countr_zero(ends)) / 8;
            auto const number = static_cast<std::int64_t>(value_of_digits(word, count));
            bool const is_right = (*at_ != '0' || count == 1) && number <= most;
            at_ += count;
            require(is_right);
            return number;
        }
        auto const [end, number] = any_integer(at_, most);
        at_ = end;
        return number;
    }

private:
    struct Integer {
        const char* end;
        std::int64_t number;
    };
    /// Static, so that the cursor of the caller can stay in a register.
    [[gnu::noinline]] static Integer any_integer(const char* at, std::int64_t most) {
        bool const negative = *at == '-';
        at += negative ? 1 : 0;
        const char* const first = at;
        std::uint64_t number = 0;
        for (; non_digits(word_at(at)) == 0; at += word_bytes) {
            number = number * 100'000'000 + value_of_digits(word_at(at), word_bytes);
        }
        for (; is_digit(*at); ++at) {
            number = number * 10 + static_cast<std::uint64_t>(*at - '0');
        }
        if (at == first || at - first > (*first == '0' ? 1 : digits_max) ||
            number > static_cast<std::uint64_t>(negative ? number_max : most)) {
            return {nothing.data(), 0};
        }
        auto const magnitude = static_cast<std::int64_t>(number);
        return {at, negative ? -magnitude : magnitude};
    }

    static constexpr std::array<char, JsonToken::bytes_max> nothing{};

    const char* at_;
};

}  // namespace brokersim::reports
