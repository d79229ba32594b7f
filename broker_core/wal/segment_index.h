// Segment indexes: a start that finds one need not read the segment.
//
// An index lists the frames of a segment with the heads of their payloads. It is written once the
// segment has its successor and is completely synced, and at a clean stop also for the last
// segment. A start accepts it only if it leads to the successor: the checksum of the last frame,
// which covers all frames before it, must be the one in the successor's header.
//
// A start does not check the segments that it skips, so an index could hide that the disk lost some
// of them. Two rules prevent that. After the machine went down under a running broker, a start
// reads the whole log: a power loss is when disks lose what they had promised to keep. So indexes
// count only with a ReadMark that is of this start of the machine, or stands beside a
// clean-shutdown mark. And the broker reads and checks the skipped entries while it serves
// (reads.cpp). If that, or any other read, finds damage, the log removes the ReadMark before it
// fails, and the next start reads everything.
//
// Indexes and ReadMark need no sync of the directory: they outlast a power loss only with a
// clean-shutdown mark, whose sync covers them.
#pragma once

#include "broker_core/base/paged_list.h"
#include "broker_core/wal/hard_state.h"
#include "broker_core/wal/segment_scan.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace broker::wal {

/// "p3-000000000000002a.index"
std::string index_name(PartitionId partition, SegmentId segment);
/// "p3.read"
std::string read_mark_name(PartitionId partition);
/// The segment of an index with this name; nullopt if it is not an index of this partition.
std::optional<SegmentId> parse_index_name(std::string_view name, PartitionId partition);

/// Collects the index of one segment, frame by frame:
///   {magic u64, version u16, segment header (512 bytes)},
///   per frame {offset u64, index u64, term u64, length u32, flags u16, head of the payload},
///   {offset u64 = 0, end of the last frame u64, its header_crc u32, crc u32}, little endian.
class IndexBuilder {
public:
    /// file: as for PagedList.
    explicit IndexBuilder(PageFile* file) : file_{file}, bytes_{file} {}

    /// header: the first sector of the segment, as encoded.
    void begin(ByteSpan header);
    void add(std::uint64_t offset, std::uint16_t flags, LogIndex index, Term term, ByteSpan payload,
             std::uint32_t length);
    /// end, chain: of the last frame. Returns the content of the file; begin() follows.
    [[nodiscard]] PagedList<std::byte> finish(std::uint64_t end, std::uint32_t chain);

private:
    PageFile* file_;
    PagedList<std::byte> bytes_;
};

/// The index of a segment that was read, for its frames before `end`, where a frame must end.
/// file: as for PagedList.
PagedList<std::byte> index_of(const SegmentScan& segment, std::uint64_t end, PageFile* file);

/// Returns what a scan of the segment would, as far as recovery needs it; nullopt if the file is
/// damaged, incomplete, or of another segment.
std::optional<SegmentScan> scan_of_index(Bytes file, PartitionId partition, SegmentId segment);

/// "In this start of the machine the log had no known damage": see above. {magic u32, cluster u64,
/// node u32, disk u64, machine start u64, crc u32}, little endian.
struct ReadMark {
    DiskIdentity identity;
    std::uint64_t machine_start = 0;  // Disk::machine_start()

    friend bool operator==(const ReadMark&, const ReadMark&) = default;
};
Bytes encode_read_mark(const ReadMark& mark);
std::optional<ReadMark> decode_read_mark(ByteSpan bytes);

}  // namespace broker::wal
