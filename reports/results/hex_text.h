// Seeds and hashes as hexadecimal strings, because a JSON number cannot hold all 64 bits.
#pragma once

#include <fmt/core.h>

#include <charconv>
#include <cstdint>
#include <optional>
#include <string>

namespace brokersim::reports {

inline std::string seed_text(std::uint64_t value) {
    return fmt::format("{:#x}", value);
}

inline std::string hash_text(std::uint64_t value) {
    return fmt::format("{:016x}", value);
}

/// Parses hexadecimal digits, with or without "0x".
inline std::optional<std::uint64_t> parse_hex(std::string_view text) {
    text.remove_prefix(text.starts_with("0x") ? 2 : 0);
    std::uint64_t value = 0;
    auto const [end, error] = std::from_chars(text.begin(), text.end(), value, 16);
    return error == std::errc{} && end == text.end() ? std::optional{value} : std::nullopt;
}

}  // namespace brokersim::reports
