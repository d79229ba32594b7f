// Decompression with zlib, libsnappy, liblz4 and libzstd, into a buffer of bounded size.
#include "broker_core/partition/compression.h"

#include <algorithm>
#include <array>
#include <lz4frame.h>
#include <snappy.h>
#include <zlib.h>
#include <zstd.h>

namespace broker::partition {
namespace {

constexpr std::size_t chunk_bytes = 64 * 1024;

std::unexpected<Error> damaged() {
    return fail(ErrorCode::corrupt, "compression: damaged payload");
}
std::unexpected<Error> too_large() {
    return fail(ErrorCode::limit, "compression: decompressed size");
}

/// The result of a streaming codec, which grows in chunks, as its final size is unknown.
class Output {
public:
    explicit Output(std::size_t size_max_bytes) : size_max_bytes_{size_max_bytes} {}

    /// Returns room for at least one byte; empty if the limit is reached.
    MutableByteSpan room() {
        if (used_ == bytes_.size()) {
            std::size_t const more = std::max(chunk_bytes, bytes_.size());
            bytes_.resize(used_ + std::min(more, size_max_bytes_ - used_));
        }
        return MutableByteSpan{bytes_}.subspan(used_);
    }
    void took(std::size_t count) { used_ += count; }
    Bytes finish() {
        bytes_.resize(used_);
        return std::move(bytes_);
    }

private:
    std::size_t size_max_bytes_;
    Bytes bytes_;
    std::size_t used_ = 0;  // Invariant: used_ <= bytes_.size() <= size_max_bytes_.
};

/// One call of a streaming codec.
struct Progress {
    std::size_t read = 0;
    std::size_t written = 0;
    bool frame_ended = false;
    bool failed = false;
};

/// Runs `step` (Progress(ByteSpan input, MutableByteSpan room)) until it has read every frame.
template <class Step>
Result<Bytes> decompress_frames(ByteSpan input, std::size_t size_max_bytes, Step step) {
    Output output{size_max_bytes};
    bool ended = false;
    while (!input.empty() || !ended) {
        // At the limit a codec can still read what produces no more bytes, such as a checksum.
        std::byte beyond{};
        MutableByteSpan room = output.room();
        bool const full = room.empty();
        Progress const progress = step(input, full ? MutableByteSpan{&beyond, 1} : room);
        if (progress.failed) {
            return damaged();
        }
        if (full && progress.written > 0) {
            return too_large();
        }
        if (progress.read == 0 && progress.written == 0 && !progress.frame_ended) {
            return damaged();  // incomplete
        }
        output.took(progress.written);
        input = input.subspan(progress.read);
        ended = progress.frame_ended;
    }
    return output.finish();
}

Result<Bytes> decompress_gzip(ByteSpan input, std::size_t size_max_bytes) {
    constexpr int gzip_only = 16;
    z_stream stream{};
    if (inflateInit2(&stream, gzip_only + MAX_WBITS) != Z_OK) {
        return damaged();
    }
    Result<Bytes> result =
        decompress_frames(input, size_max_bytes, [&stream](ByteSpan rest, MutableByteSpan room) {
            rest = rest.first(std::min(rest.size(), std::size_t{1} << 30U));
            // zlib does not write to its input; its C interface lacks the const.
            stream.next_in = reinterpret_cast<Bytef*>(const_cast<std::byte*>(rest.data()));
            stream.avail_in = static_cast<uInt>(rest.size());
            stream.next_out = reinterpret_cast<Bytef*>(room.data());
            stream.avail_out = static_cast<uInt>(std::min(room.size(), std::size_t{1} << 30U));
            std::size_t const offered = stream.avail_out;
            int const code = inflate(&stream, Z_NO_FLUSH);
            Progress progress{rest.size() - stream.avail_in, offered - stream.avail_out,
                              code == Z_STREAM_END, false};
            progress.failed = code != Z_OK && code != Z_STREAM_END && code != Z_BUF_ERROR;
            if (progress.frame_ended) {
                inflateReset(&stream);
            }
            return progress;
        });
    inflateEnd(&stream);
    return result;
}

Result<Bytes> decompress_lz4(ByteSpan input, std::size_t size_max_bytes) {
    LZ4F_dctx* context = nullptr;
    if (LZ4F_isError(LZ4F_createDecompressionContext(&context, LZ4F_VERSION)) != 0) {
        return damaged();
    }
    Result<Bytes> result =
        decompress_frames(input, size_max_bytes, [context](ByteSpan rest, MutableByteSpan room) {
            std::size_t read = rest.size();
            std::size_t written = room.size();
            std::size_t const hint =
                LZ4F_decompress(context, room.data(), &written, rest.data(), &read, nullptr);
            bool const failed = LZ4F_isError(hint) != 0;
            return Progress{read, written, !failed && hint == 0, failed};
        });
    LZ4F_freeDecompressionContext(context);
    return result;
}

Result<Bytes> decompress_zstd(ByteSpan input, std::size_t size_max_bytes) {
    // The default limit of the window, 128 MiB, is what clients can write at the highest level.
    ZSTD_DCtx* const context = ZSTD_createDCtx();
    if (context == nullptr) {
        return damaged();
    }
    Result<Bytes> result =
        decompress_frames(input, size_max_bytes, [context](ByteSpan rest, MutableByteSpan room) {
            ZSTD_inBuffer in{rest.data(), rest.size(), 0};
            ZSTD_outBuffer out{room.data(), room.size(), 0};
            std::size_t const hint = ZSTD_decompressStream(context, &out, &in);
            bool const failed = ZSTD_isError(hint) != 0;
            return Progress{in.pos, out.pos, !failed && hint == 0, failed};
        });
    ZSTD_freeDCtx(context);
    return result;
}

constexpr std::array<unsigned char, 8> snappy_stream_magic{0x82, 'S', 'N', 'A', 'P', 'P', 'Y', 0};
constexpr std::size_t snappy_stream_header_bytes = snappy_stream_magic.size() + 8;
/// A snappy block holds no more than this many bytes per compressed byte: the shortest copy takes
/// three bytes and yields 64.
constexpr std::size_t snappy_ratio_max = 22;

/// Appends one block.
Result<void> append_snappy_block(Bytes& target, ByteSpan block, std::size_t size_max_bytes) {
    const char* const data = reinterpret_cast<const char*>(block.data());
    std::size_t size_bytes = 0;
    if (!snappy::GetUncompressedLength(data, block.size(), &size_bytes)) {
        return damaged();
    }
    // What a damaged block says about its size must not cost memory.
    if (size_bytes / snappy_ratio_max > block.size()) {
        return damaged();
    }
    if (size_bytes > size_max_bytes - target.size()) {
        return too_large();
    }
    std::size_t const before = target.size();
    target.resize(before + size_bytes);
    char* const place = reinterpret_cast<char*>(target.data() + before);
    if (!snappy::RawUncompress(data, block.size(), place)) {
        return damaged();
    }
    return {};
}

Result<Bytes> decompress_snappy(ByteSpan input, std::size_t size_max_bytes) {
    Bytes result;
    bool const is_stream =
        input.size() >= snappy_stream_header_bytes &&
        std::equal(snappy_stream_magic.begin(), snappy_stream_magic.end(), input.begin(),
                   [](unsigned char left, std::byte right) { return std::byte{left} == right; });
    if (!is_stream) {
        Result<void> const block = append_snappy_block(result, input, size_max_bytes);
        return block ? Result<Bytes>{std::move(result)} : std::unexpected{block.error()};
    }
    ByteReader reader{input.subspan(snappy_stream_header_bytes)};
    while (reader.remaining() > 0) {
        ByteSpan const block = reader.bytes(reader.be<std::uint32_t>());
        if (!reader.ok()) {
            return damaged();
        }
        if (Result<void> const added = append_snappy_block(result, block, size_max_bytes); !added) {
            return std::unexpected{added.error()};
        }
    }
    return result;
}

}  // namespace

Result<Bytes> decompress(Codec codec, ByteSpan compressed, std::size_t size_max_bytes) {
    switch (codec) {
        case Codec::none:
            return compressed.size() > size_max_bytes
                       ? Result<Bytes>{too_large()}
                       : Result<Bytes>{Bytes{compressed.begin(), compressed.end()}};
        case Codec::gzip:
            return decompress_gzip(compressed, size_max_bytes);
        case Codec::snappy:
            return decompress_snappy(compressed, size_max_bytes);
        case Codec::lz4:
            return decompress_lz4(compressed, size_max_bytes);
        case Codec::zstd:
            return decompress_zstd(compressed, size_max_bytes);
    }
    return fail(ErrorCode::unsupported, "compression: unknown codec");
}

}  // namespace broker::partition
