// Row: builds one row of the key table as a chain of calls.
#pragma once

#include "scenarios/src/format/keys.h"

#include <algorithm>
#include <array>
#include <cstddef>

namespace brokersim::key_row {

struct Row : KeyRow {
    [[nodiscard]] constexpr Row range(std::int64_t from, std::int64_t to) const {
        Row made = *this;
        made.low = from;
        made.high = to;
        return made;
    }
    [[nodiscard]] constexpr Row of(std::string_view allowed) const {
        Row made = *this;
        made.words = allowed;
        return made;
    }
    [[nodiscard]] constexpr Row or_else(std::string_view written) const {
        Row made = *this;
        made.fallback = written;
        return made;
    }
    [[nodiscard]] constexpr Row drawn() const {
        Row made = *this;
        made.distribution = true;
        return made;
    }
    [[nodiscard]] constexpr Row needed() const {
        Row made = *this;
        made.required = true;
        return made;
    }
};

constexpr Row key(std::string_view place, std::string_view name, ValueType type,
                  std::string_view meaning) {
    return {{.place = place, .key = name, .type = type, .text = meaning}};
}

inline constexpr std::int64_t ms = 1'000'000;
inline constexpr std::int64_t second = 1'000 * ms;
inline constexpr std::int64_t minute = 60 * second;
inline constexpr std::int64_t hour = 60 * minute;
inline constexpr std::int64_t year = 365 * 24 * hour;

/// The rows of a table as plain KeyRow values.
template <std::size_t count>
constexpr std::array<KeyRow, count> plain(const Row (&table)[count]) {
    std::array<KeyRow, count> rows{};
    std::copy(std::begin(table), std::end(table), rows.begin());
    return rows;
}

}  // namespace brokersim::key_row
