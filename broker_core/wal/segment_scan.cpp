// Walks the frames of a segment.
#include "broker_core/wal/segment_scan.h"

#include "broker_core/base/check.h"
#include "broker_core/base/crc32c.h"
#include "broker_core/base/hash.h"

#include <algorithm>
#include <array>
#include <cstring>
#include <utility>

namespace broker::wal {
namespace {

/// The offset after the last nonzero byte.
std::uint64_t content_end(ByteSpan bytes) {
    // A preallocated segment is mostly zeros, so whole blocks are skipped first.
    static constexpr std::array<std::byte, 512> zeros{};
    std::size_t end = bytes.size();
    while (end >= zeros.size() &&
           std::memcmp(bytes.data() + end - zeros.size(), zeros.data(), zeros.size()) == 0) {
        end -= zeros.size();
    }
    while (end >= sizeof(std::uint64_t) &&
           load_le<std::uint64_t>(bytes.data() + end - sizeof(std::uint64_t)) == 0) {
        end -= sizeof(std::uint64_t);
    }
    while (end > 0 && bytes[end - 1] == std::byte{0}) {
        --end;
    }
    return end;
}

/// The chain of checksums stands for the bytes of the frames, so this reads only the other bytes.
std::uint64_t fingerprint_of(const SegmentScan& segment, const FileImage& image) {
    std::uint64_t print = fold64(segment.size_bytes, segment.chain);
    std::uint64_t covered = 0;
    auto const fold_up_to = [&](std::uint64_t offset) {
        std::uint64_t const end = std::min(offset, segment.content_end);
        if (covered < end) {
            print =
                fold64(print, crc32c(ByteSpan{segment.content}.subspan(covered, end - covered)));
        }
    };
    for (const ScannedFrame& frame : segment.frames) {
        fold_up_to(frame.offset);
        covered = frame.offset + frame_bytes(frame.length);
    }
    fold_up_to(segment.content_end);
    for (const FileImage::Hole& hole : image.holes) {
        print = fold64(fold64(print, hole.begin), hole.end);
    }
    return print;
}

/// Takes the name and the bytes of the image.
SegmentScan scan_bytes(FileImage& image) {
    SegmentScan segment;
    std::optional<ParsedName> const name = parse_name(image.name);
    CHECK(name.has_value());
    segment.id = name->segment;
    segment.name = std::move(image.name);
    segment.content = std::move(image.bytes);
    segment.held_bytes = segment.content.size();
    ByteSpan const bytes = segment.content;
    segment.size_bytes = bytes.size() + image.unwritten_bytes;
    segment.content_end = content_end(bytes);
    segment.has_holes = !image.holes.empty();
    segment.header = decode_segment_header(bytes);
    if (!segment.header) {
        segment.fingerprint = fingerprint_of(segment, image);
        return segment;
    }
    segment.header_crc = segment_header_crc(bytes);
    segment.chain = segment.header_crc;
    for (;;) {
        std::uint64_t const offset = frame_start(segment.end);
        std::optional<FrameHeader> const header =
            decode_frame_header(bytes, segment.header->segment, offset);
        if (!header || header->previous != segment.chain ||
            !payload_intact(bytes, *header, offset)) {
            break;
        }
        // The zeros that stand in for unreadable bytes may happen to match a checksum.
        std::uint64_t const end = frame_end(offset, *header);
        if (!image.was_read(offset, end)) {
            break;
        }
        segment.frames.push_back(
            ScannedFrame{offset, end, header->index, header->term, header->frontier,
                         header->header_crc, header->length, header->flags,
                         bytes.subspan(offset + frame_header_bytes, header->length)});
        segment.chain = header->header_crc;
        segment.end = end;
    }
    segment.has_holes_behind = !image.was_read(segment.end, bytes.size());
    segment.fingerprint = fingerprint_of(segment, image);
    return segment;
}

/// How many of the unwritten bytes belong to the frame at which the scan ended, if it has a valid
/// header.
std::uint64_t unread_of_next_frame(const SegmentScan& segment, std::uint64_t unwritten_bytes) {
    std::uint64_t const offset = frame_start(segment.end);
    std::optional<FrameHeader> const header =
        segment.header
            ? decode_frame_header(segment.content, segment.header->segment, offset, unwritten_bytes)
            : std::nullopt;
    std::uint64_t const end = header ? offset + frame_bytes(header->length) : 0;
    return end - std::min<std::uint64_t>(end, segment.content.size());
}

}  // namespace

SegmentScan scan_segment(FileImage image) {
    // No header straddles a sector, so whole sectors hold only whole headers.
    std::uint64_t const read = image.bytes.size();
    image.add_unwritten(std::min(image.unwritten_bytes, sector_end(read) - read));
    SegmentScan segment = scan_bytes(image);
    // What looks like a torn tail may be a frame that ends with zeros that were not read.
    std::uint64_t const missing = unread_of_next_frame(segment, image.unwritten_bytes);
    if (missing == 0) {
        return segment;
    }
    image.name = std::move(segment.name);
    image.bytes = std::move(segment.content);
    image.add_unwritten(missing);
    return scan_bytes(image);
}

bool later_frame_claims(const SegmentScan& segment) {
    if (segment.indexed) {
        return false;
    }
    ByteSpan const bytes = segment.content;
    std::uint64_t const unread_bytes = segment.size_bytes - bytes.size();
    WalPosition const position = segment.header->base + segment.end;
    // After the content there are only zeros, which are never a frame.
    for (std::uint64_t at = frame_start(segment.end + 1);
         at < segment.content_end && at + frame_header_bytes <= bytes.size();
         at = frame_start(at + 1)) {
        std::optional<FrameHeader> const header =
            decode_frame_header(bytes, segment.header->segment, at, unread_bytes);
        if (header && header->frontier > position) {
            return true;
        }
    }
    return false;
}

ScannedFrame ScannedFrames::operator[](std::size_t position) const {
    if (!packed()) {
        return frames_[position];
    }
    ByteReader row{rows_.at(position)};
    ScannedFrame frame;
    frame.offset = row.le<std::uint64_t>();
    frame.end = row.le<std::uint64_t>();
    frame.index = LogIndex{row.le<std::uint64_t>()};
    frame.term = Term{row.le<std::uint64_t>()};
    frame.frontier = WalPosition{row.le<std::uint64_t>()};
    frame.header_crc = row.le<std::uint32_t>();
    frame.length = row.le<std::uint32_t>();
    frame.flags = row.le<std::uint16_t>();
    frame.payload = row.bytes(row.remaining());
    return frame;
}

void ScannedFrames::pack(PageFile* file) {
    rows_ = PackedRows{file};
    Bytes row;
    for (const ScannedFrame& frame : frames_) {
        row.clear();
        append_le(row, frame.offset, frame.end, frame.index.value(), frame.term.value(),
                  frame.frontier.value(), frame.header_crc, frame.length, frame.flags);
        append(row, head_of(frame.payload, frame.flags));
        rows_.push_back(row);
    }
    frames_ = std::vector<ScannedFrame>{};  // `{}` alone would keep the memory
}

bool is_complete(const SegmentScan& segment) {
    for (const ScannedFrame& frame : segment.frames) {
        if (frame.payload.size() != frame.length) {
            return false;
        }
    }
    return true;
}

bool is_replaced_by(const SegmentScan& segment, const SegmentScan& newer) {
    bool const is_whole = !segment.has_holes && segment.content_end <= segment.end;
    if (!segment.header || !is_whole || segment.id >= newer.id ||
        segment.frames.size() > newer.frames.size()) {
        return false;
    }
    SegmentHeader renamed = *segment.header;
    renamed.segment = newer.id;
    renamed.floor = newer.header->floor;
    bool same = renamed == newer.header;
    for (std::size_t i = 0; same && i < segment.frames.size(); ++i) {
        ScannedFrame const own = segment.frames[i];
        ScannedFrame const copy = newer.frames[i];
        same = own.index == copy.index && own.term == copy.term && own.length == copy.length;
    }
    return same;
}

void pack_frames(SegmentScan& segment, PageFile* file) {
    segment.frames.pack(file);
    segment.content = Bytes{};
}

void keep_heads(SegmentScan& segment, PageFile* file) {
    segment.held_bytes = 0;
    for (const ScannedFrame& frame : segment.frames) {
        segment.held_bytes += head_of(frame.payload, frame.flags).size();
    }
    pack_frames(segment, file);
    segment.heads_only = true;
}

}  // namespace broker::wal
