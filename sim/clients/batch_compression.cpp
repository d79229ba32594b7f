// Writes and reads the frames of four codecs, with uncompressed content.
#include "sim/clients/batch_compression.h"

#include "broker_core/base/crc32c.h"
#include "broker_core/partition/time_lookup.h"

#include <algorithm>
#include <array>
#include <initializer_list>
#include <utility>

namespace brokersim {
namespace {

using broker::Bytes;
using broker::ByteSpan;
using broker::partition::Codec;

void put(Bytes& target, std::initializer_list<unsigned char> bytes) {
    for (unsigned char const byte : bytes) {
        target.push_back(std::byte{byte});
    }
}

/// Calls `block(ByteSpan part, bool is_last)` for each part of up to `size_max` bytes. Empty input
/// gives one call with an empty part.
template <class Block>
void for_each_block(ByteSpan plain, std::size_t size_max, Block block) {
    do {
        ByteSpan const part = plain.first(std::min(plain.size(), size_max));
        plain = plain.subspan(part.size());
        block(part, plain.empty());
    } while (!plain.empty());
}

/// The checksum of gzip (RFC 1952, section 8).
std::uint32_t crc32_of(ByteSpan bytes) {
    static constexpr auto table = [] {
        std::array<std::uint32_t, 256> rows{};
        for (std::uint32_t i = 0; i < rows.size(); ++i) {
            std::uint32_t row = i;
            for (int bit = 0; bit < 8; ++bit) {
                row = (row >> 1U) ^ ((row & 1U) != 0 ? 0xedb8'8320U : 0U);
            }
            rows[i] = row;
        }
        return rows;
    }();
    std::uint32_t crc = ~0U;
    for (std::byte const byte : bytes) {
        crc = (crc >> 8U) ^ table[(crc ^ std::to_integer<std::uint32_t>(byte)) & 0xffU];
    }
    return ~crc;
}

Bytes gzip_member(ByteSpan plain) {
    constexpr std::size_t block_max = 65'535;
    Bytes framed;
    put(framed, {0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 255});  // no name, no time, unknown system
    for_each_block(plain, block_max, [&](ByteSpan part, bool is_last) {
        auto const size = static_cast<std::uint16_t>(part.size());
        framed.push_back(std::byte{is_last});
        broker::append_le(framed, size);
        broker::append_le(framed, static_cast<std::uint16_t>(~size));
        broker::append(framed, part);
    });
    broker::append_le(framed, crc32_of(plain));
    broker::append_le(framed, static_cast<std::uint32_t>(plain.size()));
    return framed;
}

Bytes snappy_block(ByteSpan plain) {
    constexpr unsigned char literal_with_32_bits = 63U << 2U;
    Bytes framed;
    std::size_t size = plain.size();
    for (; size >= 0x80; size >>= 7U) {
        framed.push_back(static_cast<std::byte>((size & 0x7fU) | 0x80U));
    }
    framed.push_back(static_cast<std::byte>(size));
    if (!plain.empty()) {
        put(framed, {literal_with_32_bits});
        broker::append_le(framed, static_cast<std::uint32_t>(plain.size() - 1));
        broker::append(framed, plain);
    }
    return framed;
}

Bytes lz4_frame(ByteSpan plain) {
    constexpr std::size_t block_max = 64 * 1024;
    constexpr std::uint32_t is_uncompressed = 0x8000'0000;
    Bytes framed;
    // Magic number; independent blocks of up to 64 KiB; the checksum of these two bytes.
    put(framed, {0x04, 0x22, 0x4d, 0x18, 0x60, 0x40, 0x82});
    for_each_block(plain, block_max, [&](ByteSpan part, bool /*is_last*/) {
        if (!part.empty()) {
            broker::append_le(framed, static_cast<std::uint32_t>(part.size()) | is_uncompressed);
            broker::append(framed, part);
        }
    });
    broker::append_le(framed, std::uint32_t{0});
    return framed;
}

Bytes zstd_frame(ByteSpan plain) {
    constexpr std::size_t block_max = 128 * 1024;
    Bytes framed;
    put(framed, {0x28, 0xb5, 0x2f, 0xfd, 0xa0});  // magic number; one segment, its size in 32 bits
    broker::append_le(framed, static_cast<std::uint32_t>(plain.size()));
    for_each_block(plain, block_max, [&](ByteSpan part, bool is_last) {
        auto const header = static_cast<std::uint32_t>(part.size() << 3U) | (is_last ? 1U : 0U);
        put(framed, {static_cast<unsigned char>(header), static_cast<unsigned char>(header >> 8U),
                     static_cast<unsigned char>(header >> 16U)});
        broker::append(framed, part);
    });
    return framed;
}

/// One stored block of a frame: `size` bytes follow.
struct Block {
    std::size_t size = 0;
    bool is_last = false;
};

Block next_block(Codec codec, broker::ByteReader& reader) {
    switch (codec) {
        case Codec::none:
            return {reader.remaining(), true};
        case Codec::gzip: {
            bool const is_last = reader.le<std::uint8_t>() != 0;
            std::size_t const size = reader.le<std::uint16_t>();
            reader.le<std::uint16_t>();  // the size again, inverted
            return {size, is_last};
        }
        case Codec::snappy: {
            bool is_empty = true;  // the total size comes first, as a varint
            for (std::uint8_t byte = 0x80; (byte & 0x80U) != 0;) {
                byte = reader.le<std::uint8_t>();
                is_empty = is_empty && (byte & 0x7fU) == 0;
            }
            if (is_empty) {
                return {0, true};
            }
            reader.le<std::uint8_t>();
            return {std::size_t{reader.le<std::uint32_t>()} + 1, true};
        }
        case Codec::lz4: {
            std::size_t const size = reader.le<std::uint32_t>() & 0x7fff'ffffU;
            return {size, size == 0};
        }
        case Codec::zstd: {
            std::uint32_t const low = reader.le<std::uint16_t>();
            std::uint32_t const header = low | std::uint32_t{reader.le<std::uint8_t>()} << 16U;
            return {header >> 3U, (header & 1U) != 0};
        }
    }
    return {0, true};
}

/// The sizes in bytes of a frame's header and trailer.
std::pair<std::size_t, std::size_t> margins_of(Codec codec) {
    switch (codec) {
        case Codec::none:
        case Codec::snappy:
            return {0, 0};
        case Codec::gzip:
            return {10, 8};
        case Codec::lz4:
            return {7, 0};
        case Codec::zstd:
            return {9, 0};
    }
    return {0, 0};
}

}  // namespace

broker::Result<Bytes> unframed(Codec codec, ByteSpan framed, std::size_t size_max_bytes) {
    auto const [before, behind] = margins_of(codec);
    broker::ByteReader reader{framed};
    reader.bytes(before);
    Bytes plain;
    for (Block block; reader.ok() && !block.is_last;) {
        block = next_block(codec, reader);
        broker::append(plain, reader.bytes(block.size));
    }
    reader.bytes(behind);
    if (!reader.ok() || reader.remaining() != 0) {
        return broker::fail(broker::ErrorCode::corrupt, "simulated compression: another frame");
    }
    if (plain.size() > size_max_bytes) {
        return broker::fail(broker::ErrorCode::limit, "simulated compression: size");
    }
    return plain;
}

Bytes framed(Codec codec, ByteSpan plain) {
    switch (codec) {
        case Codec::none:
            break;
        case Codec::gzip:
            return gzip_member(plain);
        case Codec::snappy:
            return snappy_block(plain);
        case Codec::lz4:
            return lz4_frame(plain);
        case Codec::zstd:
            return zstd_frame(plain);
    }
    return {plain.begin(), plain.end()};
}

BatchRecords::BatchRecords(broker::partition::RecordBatchView batch)
    : plain_{batch.is_compressed() ? unframed(batch.codec(), batch.records(),
                                              broker::partition::decompressed_max_bytes)
                                         .value_or(Bytes{})
                                   : Bytes{}},
      reader_{batch, batch.is_compressed() ? ByteSpan{plain_} : batch.records()} {}

void compress_batch(Bytes& batch, Codec codec) {
    using namespace broker::partition;
    Bytes const records = framed(codec, ByteSpan{batch}.subspan(batch_header_size_bytes));
    batch.resize(batch_header_size_bytes);
    broker::append(batch, records);
    std::byte* const header = batch.data();
    broker::store_be(header + batch_layout::length_at,
                     static_cast<std::int32_t>(batch.size() - batch_length_overhead_bytes));
    auto const attributes = broker::load_be<std::uint16_t>(header + batch_layout::attributes_at);
    broker::store_be(header + batch_layout::attributes_at,
                     static_cast<std::uint16_t>(attributes | static_cast<std::uint16_t>(codec)));
    broker::store_be(header + batch_layout::crc_at,
                     broker::crc32c(ByteSpan{batch}.subspan(batch_layout::attributes_at)));
}

}  // namespace brokersim
