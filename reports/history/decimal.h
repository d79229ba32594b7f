// Parses integers in canonical decimal form only, so that printing the number gives the same text.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace brokersim::reports {

constexpr bool is_digit(char c) {
    return c >= '0' && c <= '9';
}

/// Every number with at most this many digits fits into a uint64.
inline constexpr int digits_max = 19;

/// A number from 0 to `most`, without a sign and without leading zeros; else nullopt.
constexpr std::optional<std::int64_t> parse_decimal(std::string_view text, std::int64_t most) {
    if (text.empty() || text.size() > digits_max || (text[0] == '0' && text.size() > 1)) {
        return std::nullopt;
    }
    std::uint64_t number = 0;
    for (char const c : text) {
        if (!is_digit(c)) {
            return std::nullopt;
        }
        number = number * 10 + static_cast<std::uint64_t>(c - '0');
    }
    if (number > static_cast<std::uint64_t>(most)) {
        return std::nullopt;
    }
    return static_cast<std::int64_t>(number);
}

}  // namespace brokersim::reports
