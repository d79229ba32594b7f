// Encoding of segment indexes and of the mark that lets them count.
#include "broker_core/wal/segment_index.h"

#include "broker_core/base/crc32c.h"
#include "broker_core/wal/small_mark.h"

#include <fmt/compile.h>

#include <algorithm>
#include <charconv>
#include <utility>

namespace broker::wal {
namespace {

constexpr std::uint64_t index_magic = 0x5845444e49474553;  // "SEGINDEX"
constexpr std::uint16_t index_version = 1;
constexpr std::size_t prefix_bytes = 10;
constexpr std::size_t frame_fields_bytes = 30;
constexpr std::uint32_t mark_magic = 0x44414552;  // "READ"
constexpr std::size_t mark_bytes = 36;
constexpr std::size_t checked_bytes = 64 * 1024;  // of an index, held in memory at once

}  // namespace

std::string index_name(PartitionId partition, SegmentId segment) {
    return fmt::format(FMT_COMPILE("p{}-{:016x}.index"), partition.value(), segment.value());
}

std::string read_mark_name(PartitionId partition) {
    return fmt::format(FMT_COMPILE("p{}.read"), partition.value());
}

std::optional<SegmentId> parse_index_name(std::string_view name, PartitionId partition) {
    if (!name.ends_with(".index")) {
        return std::nullopt;
    }
    std::string const prefix = fmt::format(FMT_COMPILE("p{}-"), partition.value());
    constexpr std::size_t digits = 16;
    if (!name.starts_with(prefix) || name.substr(prefix.size()).size() <= digits ||
        name.substr(prefix.size() + digits) != ".index") {
        return std::nullopt;
    }
    std::uint64_t id = 0;
    const char* const end = name.data() + prefix.size() + digits;
    auto const number = std::from_chars(name.data() + prefix.size(), end, id, 16);
    return number.ec == std::errc{} && number.ptr == end ? std::optional{SegmentId{id}}
                                                         : std::nullopt;
}

void IndexBuilder::begin(ByteSpan header) {
    Bytes prefix;
    append_le(prefix, index_magic);
    append_le(prefix, index_version);
    bytes_.clear();
    bytes_.append(prefix);
    bytes_.append(header.first(segment_header_bytes));
}

void IndexBuilder::add(std::uint64_t offset, std::uint16_t flags, LogIndex index, Term term,
                       ByteSpan payload, std::uint32_t length) {
    std::byte fields[frame_fields_bytes];
    store_le(fields, offset);
    store_le(fields + 8, index.value());
    store_le(fields + 16, term.value());
    store_le(fields + 24, length);
    store_le(fields + 28, flags);
    bytes_.append(fields);
    bytes_.append(head_of(payload, flags));
}

PagedList<std::byte> IndexBuilder::finish(std::uint64_t end, std::uint32_t chain) {
    Bytes suffix;
    append_le(suffix, std::uint64_t{0});
    append_le(suffix, end);
    append_le(suffix, chain);
    bytes_.append(suffix);
    std::uint32_t crc = 0;
    Bytes part;
    for (std::size_t at = 0; at < bytes_.size(); at += part.size()) {
        part.clear();
        bytes_.copy(at, std::min(checked_bytes, bytes_.size() - at), part);
        crc = crc32c(part, crc);
    }
    suffix.clear();
    append_le(suffix, crc);
    bytes_.append(suffix);
    return std::exchange(bytes_, PagedList<std::byte>{file_});
}

PagedList<std::byte> index_of(const SegmentScan& segment, std::uint64_t end, PageFile* file) {
    IndexBuilder builder{file};
    builder.begin(encode_segment_header(*segment.header));
    std::uint32_t chain = segment.header_crc;
    for (const ScannedFrame& frame : segment.frames) {
        if (frame.end > end) {
            break;
        }
        builder.add(frame.offset, frame.flags, frame.index, frame.term, frame.payload,
                    frame.length);
        chain = frame.header_crc;
    }
    return builder.finish(end, chain);
}

std::optional<SegmentScan> scan_of_index(Bytes file, PartitionId partition, SegmentId segment) {
    constexpr std::size_t crc_bytes = 4;
    if (file.size() < prefix_bytes + segment_header_bytes + crc_bytes) {
        return std::nullopt;
    }
    ByteSpan const covered = ByteSpan{file}.first(file.size() - crc_bytes);
    if (load_le<std::uint32_t>(covered.data() + covered.size()) != crc32c(covered)) {
        return std::nullopt;
    }
    ByteReader reader{covered};
    if (reader.le<std::uint64_t>() != index_magic || reader.le<std::uint16_t>() != index_version) {
        return std::nullopt;
    }
    SegmentScan scan;
    scan.name = segment_name(partition, segment);
    scan.id = segment;
    ByteSpan const sector = reader.bytes(segment_header_bytes);
    scan.header = decode_segment_header(sector);
    if (!scan.header || scan.header->segment != segment) {
        return std::nullopt;
    }
    scan.header_crc = segment_header_crc(sector);
    std::optional<ScannedFrame> last;
    while (std::uint64_t const offset = reader.le<std::uint64_t>()) {
        if (last) {
            scan.frames.push_back(*last);
        }
        ScannedFrame& frame = last.emplace();
        frame.offset = offset;
        frame.index = LogIndex{reader.le<std::uint64_t>()};
        frame.term = Term{reader.le<std::uint64_t>()};
        frame.length = reader.le<std::uint32_t>();
        frame.flags = reader.le<std::uint16_t>();
        frame.end = offset + frame_bytes(frame.length);
        bool const whole = (frame.flags & frame_control) != 0;
        frame.payload = reader.bytes(
            whole ? frame.length : std::min<std::size_t>(frame.length, payload_head_bytes));
        if (!reader.ok()) {
            return std::nullopt;
        }
    }
    scan.end = reader.le<std::uint64_t>();
    scan.chain = reader.le<std::uint32_t>();
    if (!reader.ok() || reader.remaining() != 0) {
        return std::nullopt;
    }
    if (last) {
        // Only the last frame needs them: to lead to the successor.
        last->end = scan.end;
        last->header_crc = scan.chain;
        scan.frames.push_back(*last);
    }
    scan.size_bytes = scan.end;
    scan.content_end = scan.end;
    scan.fingerprint = load_le<std::uint32_t>(covered.data() + covered.size());
    scan.indexed = true;
    scan.heads_only = true;
    scan.content = std::move(file);
    scan.held_bytes = scan.content.size();
    return scan;
}

Bytes encode_read_mark(const ReadMark& mark) {
    Bytes bytes = begin_mark(mark_magic, mark.identity);
    append_le(bytes, mark.machine_start);
    finish_mark(bytes);
    return bytes;
}

std::optional<ReadMark> decode_read_mark(ByteSpan bytes) {
    ReadMark mark;
    std::optional<ByteReader> fields = open_mark(bytes, mark_bytes, mark_magic, mark.identity);
    if (!fields) {
        return std::nullopt;
    }
    mark.machine_start = fields->le<std::uint64_t>();
    return mark;
}

}  // namespace broker::wal
