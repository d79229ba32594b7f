// Kafka's primitive types for encoding and decoding, so that each message layout is defined once.
//
// A layout is a function template `layout(codec, message, version)` that lists the fields in wire
// order. An Encoder writes a const message, a Decoder fills a new one. So the two directions cannot
// disagree, and tests compare them with known byte sequences.
//
// Types (Kafka protocol guide, "Protocol primitive types"), all big-endian:
//   STRING          int16 length, bytes            NULLABLE_STRING  length -1 is null
//   ARRAY           int32 count, elements          nullable         count -1 is null
//   RECORDS, BYTES  int32 length (-1 is null), bytes
//   COMPACT_STRING  uvarint length + 1, bytes      COMPACT_ARRAY    uvarint count + 1, elements
//                                                  both nullable    0 is null
//   tagged fields   uvarint count, (uvarint tag, uvarint length, bytes)*      (KIP-482)
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/base/number.h"
#include "broker_core/base/result.h"
#include "broker_core/protocol/api_table.h"
#include "broker_core/protocol/error_code.h"
#include "broker_core/protocol/list.h"

#include <algorithm>
#include <array>
#include <concepts>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <type_traits>

namespace broker::protocol {

/// The isolation level of a consumer (KIP-98). This broker treats both alike.
enum class IsolationLevel : std::int8_t { read_uncommitted = 0, read_committed = 1 };

/// Content equality, which std::span lacks; for the operator== of messages that carry batches.
inline bool same_bytes(ByteSpan left, ByteSpan right) {
    return std::equal(left.begin(), left.end(), right.begin(), right.end());
}

/// Appends fields to the caller's buffer. A length that its type cannot represent fails a CHECK,
/// since every string and list that this broker sends is bounded.
class Encoder {
public:
    template <class Message>
    using Ref = const Message&;

    explicit Encoder(Bytes& target) : target_{target} {}

    template <std::integral T>
    void field(T value) {
        if (collected_ + sizeof value > fields_.size()) [[unlikely]] {
            flush();
        }
        std::size_t const at = collected_;
        store_be(fields_.data() + at, value);
        collected_ = at + sizeof value;
    }
    void field(bool value) { field(static_cast<std::int8_t>(value ? 1 : 0)); }
    template <class Enum>
        requires std::is_enum_v<Enum>
    void field(Enum value) {
        field(static_cast<std::underlying_type_t<Enum>>(value));
    }
    template <class Tag, class Rep>
    void field(Number<Tag, Rep> value) {
        field(value.value());
    }

    void string(std::string_view text);
    void nullable_string(const std::optional<std::string_view>& text);
    void compact_string(std::string_view text);
    void compact_nullable_string(const std::optional<std::string_view>& text);
    void records(ByteSpan bytes);
    void no_tags() { uvarint(0); }
    /// Appends the fields collected so far; call it after the last one.
    [[gnu::noinline]] void flush();

    template <class T, class Each>
    void array(const List<T>& list, Each&& each) {
        field(checked_count(list.size()));
        each_of(list, each);
    }
    template <class T, class Each>
    void nullable_array(std::optional<List<T>> const& list, Each&& each) {
        if (list) {
            array(*list, each);
        } else {
            field(std::int32_t{-1});
        }
    }
    template <class T, class Each>
    void compact_array(const List<T>& list, Each&& each) {
        uvarint(static_cast<std::uint32_t>(checked_count(list.size())) + 1);
        each_of(list, each);
    }
    template <class T, class Each>
    void compact_nullable_array(std::optional<List<T>> const& list, Each&& each) {
        if (list) {
            compact_array(*list, each);
        } else {
            uvarint(0);
        }
    }

private:
    static std::int32_t checked_count(std::size_t count);
    template <class T, class Each>
    static void each_of(const List<T>& list, Each&& each) {
        for (const T& element : list) {
            each(element);
        }
    }
    void uvarint(std::uint32_t value);
    void raw(ByteSpan bytes);
    /// For bytes that do not fit behind the collected fields.
    [[gnu::noinline]] void flush_with(ByteSpan bytes);

    Bytes& target_;
    // A vector takes about as long to append one field as to append all of them.
    std::array<std::byte, 256> fields_;
    std::size_t collected_ = 0;
};

/// Reads fields from untrusted bytes. Strings and records are views of these bytes. After the first
/// malformed field, all fields read as zero or empty, and finished() is false.
class Decoder {
public:
    template <class Message>
    using Ref = Message&;

    explicit Decoder(ByteSpan source) : reader_{source} {}

    template <std::integral T>
    void field(T& value) {
        value = reader_.be<T>();
    }
    void field(bool& value) { value = reader_.be<std::int8_t>() != 0; }
    void field(KafkaError& value) { value = static_cast<KafkaError>(reader_.be<std::int16_t>()); }
    void field(IsolationLevel& value) {
        auto const raw = reader_.be<std::int8_t>();
        if (raw != 0 && raw != 1) {
            reader_.fail();
        }
        value = raw == 1 ? IsolationLevel::read_committed : IsolationLevel::read_uncommitted;
    }
    template <class Tag, class Rep>
    void field(Number<Tag, Rep>& value) {
        value = Number<Tag, Rep>{reader_.be<Rep>()};
    }
    void string(std::string_view& text) { text = text_of(reader_.be<std::int16_t>()); }
    void nullable_string(std::optional<std::string_view>& text) {
        auto const length = reader_.be<std::int16_t>();
        if (length == -1) {
            text.reset();
        } else {
            text = text_of(length);
        }
    }
    void compact_string(std::string_view& text);
    void compact_nullable_string(std::optional<std::string_view>& text);
    /// Null reads as empty: neither is a valid batch.
    void records(ByteSpan& bytes) {
        auto const length = reader_.be<std::int32_t>();
        if (length < -1) {
            reader_.fail();
        }
        bytes = reader_.bytes(length > 0 ? static_cast<std::size_t>(length) : 0);
    }
    /// Skips tagged fields; this broker uses none.
    void no_tags();

    template <class T, class Each>
    void array(List<T>& list, Each&& each) {
        fill(list, reader_.be<std::int32_t>(), each);
    }
    template <class T, class Each>
    void nullable_array(std::optional<List<T>>& list, Each&& each) {
        auto const count = reader_.be<std::int32_t>();
        if (count != -1) {
            fill(list.emplace(), count, each);
        }
    }
    template <class T, class Each>
    void compact_array(List<T>& list, Each&& each) {
        fill(list, std::int64_t{uvarint()} - 1, each);
    }
    template <class T, class Each>
    void compact_nullable_array(std::optional<List<T>>& list, Each&& each) {
        std::int64_t const count = std::int64_t{uvarint()} - 1;
        if (count != -1) {
            fill(list.emplace(), count, each);
        }
    }

    [[nodiscard]] bool ok() const { return reader_.ok(); }
    [[nodiscard]] ByteSpan rest() { return reader_.bytes(reader_.remaining()); }
    /// Whether every field was valid and no bytes are left.
    [[nodiscard]] bool finished() const { return reader_.ok() && reader_.remaining() == 0; }

private:
    /// Beyond the first few, adds elements only while there are bytes to read them from: memory use
    /// stays proportional to the size of the frame, whatever count it states.
    template <class T, class Each>
    void fill(List<T>& list, std::int64_t stated, Each&& each) {
        auto const count = static_cast<std::size_t>(stated);
        if (count > reader_.remaining()) {  // also if it is negative
            reader_.fail();
            return;
        }
        constexpr std::size_t few = 64;
        std::span<T> const first = list.start_with(std::min(count, few));
        for (std::size_t i = 0; i < count && reader_.ok(); ++i) {
            each(i < few ? first[i] : list.add());
        }
    }
    std::string_view text_of(std::int64_t length) {
        if (length < 0) {
            reader_.fail();
            return {};
        }
        ByteSpan const bytes = reader_.bytes(static_cast<std::size_t>(length));
        return {reinterpret_cast<char const*>(bytes.data()), bytes.size()};
    }
    /// No longer than any other string, so that a response can repeat it.
    std::string_view compact_text_of(std::int64_t length);
    std::uint32_t uvarint();

    ByteReader reader_;
};

/// One topic of a message, and what the message says of each of its partitions.
template <class Partition>
struct TopicOf {
    std::string_view name{};
    List<Partition> partitions{};

    friend bool operator==(const TopicOf&, const TopicOf&) = default;
};

/// The layout of a list of them. partition: lays out one element.
template <class Codec, class Topics, class Partition>
void array_of_topics(Codec& codec, Topics& topics, Partition&& partition) {
    codec.array(topics, [&](auto& topic) {
        codec.string(topic.name);
        codec.array(topic.partitions, partition);
    });
}

/// Reads a body without frame and header. Message: a request or response of this folder; its views
/// refer to `body`. Errors: unsupported (the version), corrupt (also for bytes that are left over).
template <class Message>
[[nodiscard]] Result<Message> decode(ByteSpan body, std::int16_t version);

/// Appends such a body. Requires: the version is offered.
template <class Message>
void encode(Bytes& target, const Message& message, std::int16_t version);

}  // namespace broker::protocol
