// Argument: one key in the "args" of a fault, with its type, range, default and meaning.
//
//     constexpr auto times = Argument<std::uint32_t>{"times", "number of crashes"}.range(2, 100);
//
// A kind lists its arguments in its descriptor, and its code reads one as `element[times]`.
#pragma once

#include "scenarios/src/format/keys.h"

#include <cstdint>
#include <string_view>
#include <type_traits>

namespace brokersim {

/// The part of an Argument that does not depend on its type.
struct ArgumentRow : KeyRow {
    std::int64_t initial = 0;  // the default; below the range: the argument is optional
    std::string_view example;  // if set, the argument is required, and errors show this value
    bool is_written_if_default = true;
    bool is_broker_only = false;  // other systems accept only the default
    bool is_partition = false;    // a text such as "orders/0"; its number is the partition's id
};

/// Value: bool, an integer, Duration, Probability, or an enum in the order of the words.
template <class Value>
struct Argument : ArgumentRow {
    constexpr Argument(std::string_view name, std::string_view meaning) {
        key = name;
        text = meaning;
        type = std::is_same_v<Value, bool>                  ? ValueType::boolean
               : std::is_same_v<Value, broker::Duration>    ? ValueType::duration
               : std::is_same_v<Value, broker::Probability> ? ValueType::probability
               : std::is_enum_v<Value>                      ? ValueType::word
                                                            : ValueType::integer;
    }

    // Each returns a changed copy, so that kinds can share an argument and differ in its details.
    [[nodiscard]] constexpr Argument range(Value from, Value to) const {
        return with(&KeyRow::low, to_number(from)).with(&KeyRow::high, to_number(to));
    }
    /// allowed: words, separated by blanks.
    [[nodiscard]] constexpr Argument of(std::string_view allowed) const {
        return with(&KeyRow::words, allowed);
    }
    [[nodiscard]] constexpr Argument or_else(Value value) const {
        return with(&ArgumentRow::initial, to_number(value));
    }
    [[nodiscard]] constexpr Argument means(std::string_view meaning) const {
        return with(&KeyRow::text, meaning);
    }
    [[nodiscard]] constexpr Argument as(ValueType other) const {
        return with(&KeyRow::type, other);
    }
    [[nodiscard]] constexpr Argument needed(std::string_view such_as) const {
        return with(&ArgumentRow::example, such_as);
    }
    /// Allows a distribution, from which each fault draws.
    [[nodiscard]] constexpr Argument drawn() const { return with(&KeyRow::distribution, true); }
    [[nodiscard]] constexpr Argument broker_only() const {
        return with(&ArgumentRow::is_broker_only, true);
    }
    /// Resolved files leave the default out. Use it for a new argument of an existing kind, so that
    /// stored scenarios keep their hashes.
    [[nodiscard]] constexpr Argument omitted_if_default() const {
        return with(&ArgumentRow::is_written_if_default, false);
    }

    template <class Field, class Owner>
    [[nodiscard]] constexpr Argument with(Field Owner::* field, Field value) const {
        Argument copy = *this;
        copy.*field = value;
        return copy;
    }
};

}  // namespace brokersim
