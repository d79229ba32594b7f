// The checksums of frames and slots, as broker_core/wal/frame.h and hard_state.h define them.
#include "sim/oracle/disk/intact_bytes.h"

#include "broker_core/base/crc32c.h"

namespace brokersim {

namespace wal = broker::wal;

namespace {

constexpr std::size_t crc_bytes = sizeof(std::uint32_t);

/// It covers the place of the frame, and the header behind the checksum itself.
std::uint32_t header_checksum(broker::ByteSpan frame, broker::SegmentId segment,
                              std::uint64_t offset) {
    constexpr std::size_t place_bytes = 2 * sizeof(std::uint64_t);
    std::byte covered[place_bytes + wal::frame_header_bytes - crc_bytes];
    broker::ByteWriter writer{covered};
    writer.le(segment.value(), offset);
    writer.bytes(frame.subspan(crc_bytes, sizeof covered - place_bytes));
    return broker::crc32c(covered);
}

}  // namespace

std::optional<wal::FrameHeader> intact_frame(broker::ByteSpan bytes, broker::SegmentId segment,
                                             std::uint64_t offset) {
    std::optional<wal::FrameHeader> header = wal::decode_frame_at(bytes, segment, offset);
    if (header) {
        broker::ByteSpan const padded_payload =
            bytes.first(wal::frame_bytes(header->length)).subspan(wal::frame_header_bytes);
        if (header->header_crc != header_checksum(bytes, segment, offset) ||
            header->payload_crc != broker::crc32c(padded_payload)) {
            header.reset();
        }
    }
    return header;
}

std::uint64_t frame_size_by(broker::ByteSpan header, broker::SegmentId segment,
                            std::uint64_t offset) {
    constexpr std::size_t length_at = 2 * crc_bytes;
    bool const is_intact =
        broker::load_le<std::uint32_t>(header.data()) == header_checksum(header, segment, offset);
    return is_intact ? wal::frame_bytes(broker::load_le<std::uint32_t>(header.data() + length_at))
                     : 0;
}

std::optional<wal::HardStateSlot> intact_slot(broker::ByteSpan bytes) {
    constexpr std::size_t covered = wal::hard_state_slot_bytes - crc_bytes;
    bool const is_intact = bytes.size() >= wal::hard_state_slot_bytes &&
                           broker::load_le<std::uint32_t>(bytes.data() + covered) ==
                               broker::crc32c(bytes.first(covered));
    return is_intact ? wal::decode_hard_state_slot(bytes) : std::nullopt;
}

}  // namespace brokersim
