// Encoding and decoding of Kafka's strings, records and compact types.
#include "broker_core/protocol/wire.h"

#include "broker_core/base/check.h"

#include <algorithm>
#include <cstring>
#include <utility>

namespace broker::protocol {

void Encoder::flush() {
    append(target_, ByteSpan{fields_}.first(std::exchange(collected_, 0)));
}

inline void Encoder::raw(ByteSpan bytes) {
    if (bytes.size() > fields_.size() - collected_) {
        flush_with(bytes);
        return;
    }
    std::byte* const at = fields_.data() + collected_;
    collected_ += bytes.size();
    std::copy(bytes.begin(), bytes.end(), at);
}

void Encoder::flush_with(ByteSpan bytes) {
    // With room for the fields that follow, so that the records are copied only once.
    std::size_t const needed = target_.size() + collected_ + bytes.size() + fields_.size();
    if (needed > target_.capacity()) {
        target_.reserve(std::max(needed, 2 * target_.size()));
    }
    flush();
    append(target_, bytes);
}

void Encoder::string(std::string_view text) {
    CHECK(text.size() <= std::size_t{INT16_MAX});
    field(static_cast<std::int16_t>(text.size()));
    raw(as_bytes(text));
}

void Encoder::nullable_string(const std::optional<std::string_view>& text) {
    if (text) {
        string(*text);
    } else {
        field(std::int16_t{-1});
    }
}

void Encoder::compact_string(std::string_view text) {
    CHECK(text.size() <= std::size_t{INT16_MAX});
    uvarint(static_cast<std::uint32_t>(text.size()) + 1);
    raw(as_bytes(text));
}

void Encoder::compact_nullable_string(const std::optional<std::string_view>& text) {
    if (text) {
        compact_string(*text);
    } else {
        uvarint(0);
    }
}

void Encoder::records(ByteSpan bytes) {
    CHECK(bytes.size() <= std::size_t{INT32_MAX});
    field(static_cast<std::int32_t>(bytes.size()));
    raw(bytes);
}

std::int32_t Encoder::checked_count(std::size_t count) {
    CHECK(count < std::size_t{INT32_MAX});
    return static_cast<std::int32_t>(count);
}

void Encoder::uvarint(std::uint32_t value) {
    while (value >= 0x80U) {
        field(static_cast<std::uint8_t>((value & 0x7fU) | 0x80U));
        value >>= 7U;
    }
    field(static_cast<std::uint8_t>(value));
}

std::string_view Decoder::compact_text_of(std::int64_t length) {
    return text_of(length <= INT16_MAX ? length : -1);
}

void Decoder::compact_string(std::string_view& text) {
    text = compact_text_of(std::int64_t{uvarint()} - 1);
}

void Decoder::compact_nullable_string(std::optional<std::string_view>& text) {
    std::int64_t const length = std::int64_t{uvarint()} - 1;
    if (length == -1) {
        text.reset();
    } else {
        text = compact_text_of(length);
    }
}

void Decoder::no_tags() {
    std::uint32_t const count = uvarint();
    for (std::uint32_t i = 0; i < count && reader_.ok(); ++i) {
        uvarint();
        reader_.bytes(uvarint());
    }
}

std::uint32_t Decoder::uvarint() {
    std::uint64_t value = 0;
    for (unsigned shift = 0; shift < 35; shift += 7) {
        auto const byte = reader_.be<std::uint8_t>();
        value |= std::uint64_t{byte & 0x7fU} << shift;
        if ((byte & 0x80U) == 0) {
            if (value > UINT32_MAX) {
                break;
            }
            return static_cast<std::uint32_t>(value);
        }
    }
    reader_.fail();
    return 0;
}

}  // namespace broker::protocol
