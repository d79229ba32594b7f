// Reads one file after another: a log may be larger than the memory.
#include "broker_core/server/damage.h"

#include "broker_core/wal/base_file.h"
#include "broker_core/wal/file_image.h"
#include "broker_core/wal/segment_scan.h"

#include <algorithm>

namespace broker::server {
namespace {

/// The offset of the first bad frame before `end`; without an end, of one with content behind it.
std::optional<std::uint64_t> bad_frame(const wal::FileImage& segment, SegmentId id,
                                       std::optional<std::uint64_t> end) {
    ByteSpan const bytes = segment.bytes;
    std::uint32_t chain = wal::segment_header_crc(bytes);
    std::uint64_t at = wal::segment_header_bytes;
    while (at < end.value_or(bytes.size())) {
        std::uint64_t const start = wal::frame_start(at);
        std::optional<wal::FrameHeader> const header = wal::decode_frame_header(bytes, id, start);
        if (!header || header->previous != chain || !wal::payload_intact(bytes, *header, start)) {
            auto const rest = bytes.subspan(std::min<std::uint64_t>(start, bytes.size()));
            bool const holds_more = std::any_of(rest.begin(), rest.end(),
                                                [](std::byte byte) { return byte != std::byte{}; });
            return end || holds_more ? std::optional{start} : std::nullopt;
        }
        chain = header->header_crc;
        at = wal::frame_end(start, *header);
    }
    return std::nullopt;
}

std::optional<std::uint64_t> bad_segment_part(const wal::FileImage& image, SegmentId id,
                                              const std::optional<wal::SegmentHeader>& successor) {
    std::optional<wal::SegmentHeader> const header = wal::decode_segment_header(image.bytes);
    if (!header || header->segment != id) {
        return 0;
    }
    bool const sealed = successor && successor->previous == id;
    return bad_frame(image, id, sealed ? std::optional{successor->previous_length} : std::nullopt);
}

/// Where the frames of the newest segment end, if that is before the synced end.
std::optional<DamagedPlace> lost_end(Disk& disk, const wal::HardStateSlot& slot,
                                     const std::vector<std::string>& segments) {
    if (slot.synced.segment == SegmentId{}) {
        return std::nullopt;
    }
    std::string const name = std::max(wal::segment_name(slot.partition, slot.synced.segment),
                                      segments.empty() ? std::string{} : segments.back());
    wal::SegmentScan const scan =
        wal::scan_segment(wal::read_written(disk, name).value_or(wal::FileImage{name, {}}));
    if (!scan.header) {
        return DamagedPlace{name, 0};
    }
    bool const is_short = scan.header->base + scan.end < slot.synced.end ||
                          (scan.id == slot.synced.segment && scan.size_bytes < slot.format_1_bytes);
    return is_short ? std::optional{DamagedPlace{name, scan.end}} : std::nullopt;
}

}  // namespace

std::optional<DamagedPlace> find_damage(Disk& disk, const wal::DiskIdentity& identity,
                                        PartitionId partition) {
    std::vector<std::string> segments;
    for (const std::string& name : disk.list_with_prefix(wal::name_prefix(partition))) {
        std::optional<wal::ParsedName> const parsed = wal::parse_name(name);
        if (!parsed || parsed->partition != partition ||
            parsed->kind == wal::ParsedName::Kind::temporary) {
            continue;
        }
        if (parsed->kind == wal::ParsedName::Kind::segment) {
            segments.push_back(name);  // names are ascending, and so are their ids
            continue;
        }
        Result<wal::FileImage> const image = wal::read_image(disk, name);
        bool const sound =
            image && (parsed->kind == wal::ParsedName::Kind::base
                          ? wal::decode_base(image->bytes, identity, partition).has_value()
                          : wal::read_hard_state(image->bytes, identity, partition).has_value());
        if (!sound) {
            return DamagedPlace{name, 0};
        }
    }
    std::optional<DamagedPlace> first;
    if (Result<wal::HardStateSlot> const slot = wal::read_hard_state(
            wal::read_image(disk, wal::hard_state_name(partition)).value_or(wal::FileImage{}).bytes,
            identity, partition)) {
        first = lost_end(disk, *slot, segments);
    }
    std::optional<wal::SegmentHeader> successor;
    for (std::size_t i = segments.size(); i > 0; --i) {  // a header says where its predecessor ends
        const std::string& name = segments[i - 1];
        Result<wal::FileImage> const image = wal::read_image(disk, name);
        std::optional<std::uint64_t> const offset =
            image ? bad_segment_part(*image, wal::parse_name(name)->segment, successor)
                  : std::optional<std::uint64_t>{0};
        if (offset) {
            first = DamagedPlace{name, *offset};
        }
        successor = image ? wal::decode_segment_header(image->bytes) : std::nullopt;
    }
    return first;
}

}  // namespace broker::server
