// Reads plain JSON token by token, without a tree: ASCII strings without escapes, integers, and at
// most one space behind a comma or a colon. That is how programs print it.
//
// At anything else the cursor gives up: from then on it matches nothing and returns empty values,
// so that callers need to ask only once, at the end.
#pragma once

#include "reports/decimal.h"

#include <array>
#include <bit>
#include <cstdint>
#include <cstring>
#include <string_view>

namespace brokersim::reports {

inline constexpr std::size_t word_bytes = sizeof(std::uint64_t);

inline std::uint64_t word_at(const char* at) {
    static_assert(std::endian::native == std::endian::little);
    std::uint64_t word = 0;
    std::memcpy(&word, at, word_bytes);
    return word;
}

/// The first quote, backslash, control character or non-ASCII byte; tests a word at a time.
inline const char* skip_plain_characters(const char* at) {
    constexpr std::uint64_t each = 0x0101010101010101ULL;
    for (;; at += word_bytes) {
        // A subtraction sets the top bit of a byte that is too small. Borrows disturb only the
        // bytes behind the first such byte.
        std::uint64_t const word = word_at(at);
        std::uint64_t const marks = word | (word - each * 0x20U) | ((word ^ each * 0x22U) - each) |
                                    ((word ^ each * 0x5cU) - each);
        if (std::uint64_t const found = marks & each * 0x80U; found != 0) {
            return at + std::countr_zero(found) / 8;
        }
    }
}

/// A constant text that the cursor compares as one or two words.
struct JsonToken {
    static constexpr std::size_t bytes_max = 2 * word_bytes;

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

    std::array<std::uint64_t, 2> words{};
    std::array<std::uint64_t, 2> masks{};
    std::size_t size = 0;
};

class JsonCursor {
public:
    /// A line feed must end the text, and JsonToken::bytes_max bytes from there on be readable.
    explicit JsonCursor(const char* text) : at_{text} {}

    void give_up() { at_ = nothing.data(); }
    void require(bool condition) {
        if (!condition) [[unlikely]] {
            give_up();
        }
    }
    /// Whether the cursor understood the whole line.
    [[nodiscard]] bool is_at_end() const { return *at_ == '\n'; }
    [[nodiscard]] bool is_at_string() const { return *at_ == '"'; }

    // Each of these moves behind its text if that comes next, and returns whether it did.
    bool take(char mark) {
        if (*at_ != mark) {
            return false;
        }
        ++at_;
        return true;
    }
    bool take(const JsonToken& token) {
        if ((word_at(at_) & token.masks[0]) != token.words[0] ||
            (word_at(at_ + word_bytes) & token.masks[1]) != token.words[1]) {
            return false;
        }
        at_ += token.size;
        return true;
    }
    /// Also takes a space behind the mark.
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
    /// Behind a child: returns whether another one follows, else leaves the array or object.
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

    /// From -most to most. A fraction or an exponent stays unread, so no separator follows.
    std::int64_t integer(std::int64_t most) {
        bool const negative = take('-');
        const char* const first = at_;
        std::uint64_t number = 0;
        for (; is_digit(*at_); ++at_) {
            number = number * 10 + static_cast<std::uint64_t>(*at_ - '0');
        }
        if (at_ == first || at_ - first > (*first == '0' ? 1 : digits_max) ||
            number > static_cast<std::uint64_t>(most)) [[unlikely]] {
            give_up();
            return 0;
        }
        return negative ? -static_cast<std::int64_t>(number) : static_cast<std::int64_t>(number);
    }

private:
    static constexpr std::array<char, JsonToken::bytes_max> nothing{};

    const char* at_;
};

}  // namespace brokersim::reports
