// Frames and slots whose checksums the oracle has verified itself.
//
// The broker's decoders verify them, too. But the oracle must not believe a torn write just because
// a bug makes the broker believe it.
#pragma once

#include "broker_core/wal/frame.h"
#include "broker_core/wal/hard_state.h"

#include <cstdint>
#include <optional>

namespace brokersim {

/// The frame that `bytes` begin with, if it is whole and belongs at this offset of this segment.
[[nodiscard]] std::optional<broker::wal::FrameHeader> intact_frame(broker::ByteSpan bytes,
                                                                   broker::SegmentId segment,
                                                                   std::uint64_t offset);

/// The size of the frame that `header` begins, if that header belongs at this offset of this
/// segment; else 0. Requires frame_header_bytes.
[[nodiscard]] std::uint64_t frame_size_by(broker::ByteSpan header, broker::SegmentId segment,
                                          std::uint64_t offset);

[[nodiscard]] std::optional<broker::wal::HardStateSlot> intact_slot(broker::ByteSpan bytes);

}  // namespace brokersim
