// Seeds and hashes as hexadecimal strings, because a JSON number cannot hold all 64 bits.
#pragma once

#include <fmt/core.h>

#include <charconv>
#include <cstdint>
#include <string>

namespace brokersim::reports {

inline std::string seed_text(std::uint64_t value) {
    return fmt::format("{:#x}", value);
}

/// Parses hexadecimal digits, with or without "0x"; 0 if there are none.
inline std::uint64_t from_hex(const std::string& text) {
    std::uint64_t value = 0;
    std::size_t const skip = text.starts_with("0x") ? 2 : 0;
    std::from_chars(text.data() + skip, text.data() + text.size(), value, 16);
    return value;
}

}  // namespace brokersim::reports
