// Parses integers in canonical decimal form only, so that printing the number gives the same text.
#pragma once

#include <charconv>
#include <cstdint>
#include <optional>
#include <string_view>

namespace brokersim::reports {

/// A number from 0 to `most`, without a sign and without leading zeros; else nullopt.
inline std::optional<std::int64_t> parse_decimal(std::string_view text, std::int64_t most) {
    if (text.empty() || (text[0] < '1' && text != "0") || text[0] > '9') {
        return std::nullopt;
    }
    std::int64_t number = 0;
    auto const [end, error] = std::from_chars(text.begin(), text.end(), number);
    bool const fits = error == std::errc{} && end == text.end() && number <= most;
    return fits ? std::optional{number} : std::nullopt;
}

}  // namespace brokersim::reports
