// Byte buffers, and functions to read and write fixed-width integers in both byte orders.
#pragma once

#include <algorithm>
#include <bit>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <span>
#include <string_view>
#include <vector>

namespace broker {

using Bytes = std::vector<std::byte>;
using ByteSpan = std::span<const std::byte>;
using MutableByteSpan = std::span<std::byte>;

inline ByteSpan as_bytes(std::string_view text) {
    return std::as_bytes(std::span{text.data(), text.size()});
}

/// As insert() and resize() at the end of the vector, in half the instructions for a few bytes.
/// `source` must not point into `target`.
void append(Bytes& target, ByteSpan source);
void append_zeros(Bytes& target, std::size_t count);

// All supported machines are little-endian; only the four functions below rely on that.
static_assert(__BYTE_ORDER__ == __ORDER_LITTLE_ENDIAN__);

/// Reads or writes an integer at `data`, which must have sizeof(T) bytes; no alignment required.
template <std::integral T>
T load_le(const std::byte* data) {
    T value;
    std::memcpy(&value, data, sizeof value);
    return value;
}
template <std::integral T>
T load_be(const std::byte* data) {
    return std::byteswap(load_le<T>(data));
}
template <std::integral T>
void store_le(std::byte* data, T value) {
    std::memcpy(data, &value, sizeof value);
}
template <std::integral T>
void store_be(std::byte* data, T value) {
    store_le(data, std::byteswap(value));
}

/// Appends the values in their order; one call for all is faster than one for each.
template <std::integral T, std::integral... More>
void append_le(Bytes& target, T value, More... more) {
    std::byte raw[(sizeof(T) + ... + sizeof(More))];
    store_le(raw, value);
    [[maybe_unused]] std::byte* at = raw + sizeof(T);
    ((store_le(at, more), at += sizeof(More)), ...);
    append(target, raw);
}
template <std::integral T>
void append_be(Bytes& target, T value) {
    std::byte raw[sizeof(T)];
    store_be(raw, value);
    append(target, raw);
}

/// Writes into bytes that the caller has sized beforehand: much faster than to append each field.
class ByteWriter {
public:
    explicit ByteWriter(std::byte* at) : at_{at} {}

    /// Behind the last byte written.
    [[nodiscard]] std::byte* position() const { return at_; }

    template <std::integral... T>
    void le(T... values) {
        ((store_le(at_, values), at_ += sizeof values), ...);
    }
    void bytes(ByteSpan source) { at_ = std::copy(source.begin(), source.end(), at_); }

private:
    std::byte* at_;
};

/// Reads from bytes that may be too short or hostile. After the first read past the end, no bytes
/// remain, every further read returns zero and ok() stays false, so a decoder needs to check only
/// once, at its end.
class ByteReader {
public:
    explicit ByteReader(ByteSpan bytes)
        : begin_{bytes.data()}, at_{begin_}, end_{begin_ + bytes.size()} {}

    [[nodiscard]] bool ok() const { return ok_; }
    [[nodiscard]] std::size_t position() const { return static_cast<std::size_t>(at_ - begin_); }
    [[nodiscard]] std::size_t remaining() const { return static_cast<std::size_t>(end_ - at_); }

    template <std::integral T>
    T le() {
        return take(sizeof(T)) ? load_le<T>(at_ - sizeof(T)) : T{0};
    }
    template <std::integral T>
    T be() {
        return take(sizeof(T)) ? load_be<T>(at_ - sizeof(T)) : T{0};
    }
    /// The next `count` bytes; an empty span, and ok() false, if fewer are left.
    ByteSpan bytes(std::size_t count) {
        return take(count) ? ByteSpan{at_ - count, count} : ByteSpan{};
    }
    void fail() {
        ok_ = false;
        at_ = end_;
    }

private:
    bool take(std::size_t count) {
        if (count > remaining()) [[unlikely]] {
            fail();
            return false;
        }
        at_ += count;
        return true;
    }

    const std::byte* begin_;
    const std::byte* at_;  // Invariant: begin_ <= at_ <= end_; at_ == end_ unless ok_.
    const std::byte* end_;
    bool ok_ = true;
};

}  // namespace broker
