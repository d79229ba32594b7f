// The format of the log: segment header, frame header, and the rules for the position of a frame.
//
// segment := segment header, one 512-byte sector; then frames.
// frame   := header (48 bytes, little endian), payload, zeros up to a multiple of 8.
//   at  0  header_crc   u32  CRC-32C of bytes 4..47, seeded with the frame's position: the frame is
//                            invalid at any other offset and in any other segment
//       4  payload_crc  u32  CRC-32C of payload and padding: if the payload is damaged, the header
//                            still identifies the entry
//       8  length       u32  payload bytes
//      12  flags        u16  entry | truncate | group_end | control
//      14  version      u16  = frame_version, never 0, so that zeros are never a frame
//      16  index        u64  of the entry; truncate: the first index removed
//      24  term         u64
//      32  frontier     u64  log position known durable when the frame was composed
//      40  previous     u32  header_crc of the previous frame (chain); first frame: the segment's
//      44  reserved     u32  = 0
//
// A frame starts at a multiple of 8, and its header never straddles a 512-byte sector: if fewer
// than 48 bytes are left in a sector, they are zeros and the frame starts in the next one.
//
// Worked example: segment 1, an entry of 100 bytes at offset 512: header 512..559, payload
// 560..659, zeros 660..663; next frame at 664. A frame ending at 1000 is followed by one at 1024.
//
// Rationale: the checksum covers the length, which is also bounded before use. The seed detects
// misdirected writes. Chain and frontier distinguish a torn tail from damage: after a torn tail no
// valid frame claims that it was durable (recovery.h).
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/base/ids.h"
#include "broker_core/wal/fresh_file.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace broker::wal {

inline constexpr std::uint64_t sector_bytes = 512;
inline constexpr std::uint64_t segment_header_bytes = sector_bytes;
inline constexpr std::uint64_t frame_header_bytes = 48;
inline constexpr std::uint64_t frame_alignment = 8;
inline constexpr std::uint16_t frame_version = 1;

enum FrameFlag : std::uint16_t {
    frame_entry = 1,      // carries a Raft entry
    frame_truncate = 2,   // removes every entry from `index` on
    frame_group_end = 4,  // the last frame of a group that is synced together
    frame_control = 8,    // with frame_entry: an entry of the broker, not of a client
};

struct FrameHeader {
    std::uint32_t header_crc = 0;
    std::uint32_t payload_crc = 0;
    std::uint32_t length = 0;
    std::uint16_t flags = 0;
    LogIndex index;
    Term term;
    WalPosition frontier;
    std::uint32_t previous = 0;
};

/// The first position at or after `offset` where a frame may start (bytes from the segment's
/// start).
constexpr std::uint64_t frame_start(std::uint64_t offset) {
    std::uint64_t const aligned = (offset + frame_alignment - 1) & ~(frame_alignment - 1);
    std::uint64_t const left = sector_bytes - aligned % sector_bytes;
    return left < frame_header_bytes ? aligned + left : aligned;
}

/// The size of a frame with `length` payload bytes, from its start.
constexpr std::uint64_t frame_bytes(std::uint64_t length) {
    return frame_header_bytes + ((length + frame_alignment - 1) & ~(frame_alignment - 1));
}

/// Rounds `offset` up to a multiple of the sector size.
constexpr std::uint64_t sector_end(std::uint64_t offset) {
    return (offset + sector_bytes - 1) / sector_bytes * sector_bytes;
}

/// The end of a frame that starts at `offset`, padding included.
constexpr std::uint64_t frame_end(std::uint64_t offset, const FrameHeader& header) {
    return offset + frame_bytes(header.length);
}

/// Appends a frame to `target`, whose size must already match the start of the frame. Returns the
/// header checksum, which the next frame stores as `previous`.
std::uint32_t encode_frame(Bytes& target, const FrameHeader& header, ByteSpan payload,
                           SegmentId segment, std::uint64_t offset);

/// Marks the frame encoded at `at` in `buffer` as the end of a group. Returns the new header
/// checksum.
std::uint32_t mark_group_end(Bytes& buffer, std::size_t at, SegmentId segment,
                             std::uint64_t offset);

/// Decodes the header at the start of `bytes`, which begin `offset` bytes into `segment`. Returns
/// nullopt unless checksum, version and position are valid and the length fits into the bytes and
/// the `unread_bytes` behind them. Does not check the payload.
std::optional<FrameHeader> decode_frame_at(ByteSpan bytes, SegmentId segment, std::uint64_t offset,
                                           std::uint64_t unread_bytes = 0);
/// The same for the frame at `offset` of a whole segment.
std::optional<FrameHeader> decode_frame_header(ByteSpan segment_bytes, SegmentId segment,
                                               std::uint64_t offset,
                                               std::uint64_t unread_bytes = 0);
/// Whether the payload of a frame with a valid header is intact.
bool payload_intact(ByteSpan segment_bytes, const FrameHeader& header, std::uint64_t offset);

/// The first sector of a segment. `previous_*` define where the previous segment ends: any bytes
/// after `previous_length` are invalid, permanently.
struct SegmentHeader {
    ClusterId cluster;
    BrokerId node;
    DiskUuid disk;
    PartitionId partition;
    SegmentId segment;
    WalPosition base;  // log position of offset 0 of this segment
    // This and the later segments hold every entry from this one on, even if the earlier segments
    // are lost. Truncations at their beginning may reach further back.
    LogIndex first_index;
    Term term_before;    // of the entry before first_index; 0 if there is none
    SegmentId previous;  // 0: this is the first segment
    std::uint64_t previous_length = 0;
    std::uint32_t previous_chain = 0;  // header_crc of the last valid frame before this segment
    /// Of the hard state, if a start made this segment for a damaged log; else 0.
    Term floor = {};

    friend bool operator==(const SegmentHeader&, const SegmentHeader&) = default;
};

/// Encodes the sector. Its checksum starts the chain of the segment's frames.
Bytes encode_segment_header(const SegmentHeader& header);
std::uint32_t segment_header_crc(ByteSpan sector);
/// Returns nullopt if the bytes are too short, or magic, version or checksum is invalid.
std::optional<SegmentHeader> decode_segment_header(ByteSpan bytes);

/// "p3": begins the names of all files of the partition, and those of p30 and others.
std::string name_prefix(PartitionId partition);
/// "p3-000000000000002a.log"; the file has the suffix ".tmp" until it is complete.
std::string segment_name(PartitionId partition, SegmentId segment);
std::string hard_state_name(PartitionId partition);

/// The meaning of a file name in the directory, if it belongs to a log.
struct ParsedName {
    enum class Kind : std::uint8_t { segment, hard_state, base, temporary } kind;
    PartitionId partition;
    SegmentId segment;  // of a segment, even a temporary one; else 0
    LogIndex base;      // of a base; else 0
};
std::optional<ParsedName> parse_name(std::string_view name);

}  // namespace broker::wal
