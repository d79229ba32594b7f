// The fields of variable length in the records of `__consumer_offsets`.
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/base/time.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace broker::groups {

template <class Length>
void append_field(Bytes& target, ByteSpan bytes) {
    append_be(target, static_cast<Length>(bytes.size()));
    append(target, bytes);
}

template <class Length>
ByteSpan read_field(ByteReader& reader) {
    auto const length = reader.be<Length>();
    if (length < 0) {
        reader.fail();
        return {};
    }
    return reader.bytes(static_cast<std::size_t>(length));
}

inline void append_string(Bytes& target, std::string_view text) {
    append_field<std::int16_t>(target, as_bytes(text));
}

inline std::string read_string(ByteReader& reader) {
    ByteSpan const bytes = read_field<std::int16_t>(reader);
    return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}

inline void append_nullable_string(Bytes& target, std::optional<std::string_view> text) {
    if (text) {
        append_string(target, *text);
    } else {
        append_be(target, std::int16_t{-1});
    }
}

inline std::optional<std::string> read_nullable_string(ByteReader& reader) {
    if (ByteReader ahead = reader; ahead.be<std::int16_t>() == -1) {
        reader = ahead;
        return std::nullopt;
    }
    return read_string(reader);
}

/// A Time or a Duration at the end of a value, in nanoseconds; -1: none.
template <class Value>
void append_nanoseconds(Bytes& target, std::optional<Value> value) {
    append_be(target, value ? value->nanoseconds() : std::int64_t{-1});
}

/// The values of earlier releases end before it.
template <class Value>
std::optional<Value> read_nanoseconds(ByteReader& reader) {
    std::int64_t const count = reader.remaining() > 0 ? reader.be<std::int64_t>() : -1;
    return count >= 0 ? std::optional{Value{count}} : std::nullopt;
}

}  // namespace broker::groups
