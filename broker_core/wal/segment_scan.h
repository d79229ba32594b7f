// The frames of one segment file, as a start reads them.
//
// A scan begins at the segment's header, checks each frame against its predecessor, and ends at the
// first bad one. It notes what recovery.h must know of the bytes behind that frame. So the content
// of the file can be released once its payloads are no longer needed, and a start needs memory for
// one segment instead of the whole log.
#pragma once

#include "broker_core/base/packed_rows.h"
#include "broker_core/wal/file_image.h"
#include "broker_core/wal/frame.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace broker::wal {

/// Kept of a payload if the rest of it is dropped: enough for the header of a record batch. Control
/// entries stay complete.
inline constexpr std::size_t payload_head_bytes = 64;

/// Returns the part of a payload that stays in memory.
constexpr ByteSpan head_of(ByteSpan payload, std::uint16_t flags) {
    bool const whole = (flags & frame_control) != 0 || payload.size() <= payload_head_bytes;
    return whole ? payload : payload.first(payload_head_bytes);
}

/// A frame that is valid and follows its predecessor.
struct ScannedFrame {
    std::uint64_t offset = 0;  // bytes from the segment's start
    std::uint64_t end = 0;     // the same, padding included
    LogIndex index;
    Term term;
    WalPosition frontier;
    std::uint32_t header_crc = 0;
    std::uint32_t length = 0;  // bytes of the complete payload
    std::uint16_t flags = 0;
    ByteSpan payload;  // complete, or only its head; valid while the scan exists
};

/// The frames of a segment, in their order. Those of an old one are packed, since a start holds the
/// frames of the whole log.
class ScannedFrames {
public:
    [[nodiscard]] std::size_t size() const { return packed() ? rows_.size() : frames_.size(); }
    [[nodiscard]] bool empty() const { return size() == 0; }
    [[nodiscard]] bool packed() const { return !rows_.empty(); }
    /// Requires !packed().
    void push_back(const ScannedFrame& frame) { frames_.push_back(frame); }
    /// If the frames are packed, the payload is valid until the next call.
    [[nodiscard]] ScannedFrame operator[](std::size_t position) const;
    [[nodiscard]] ScannedFrame back() const { return (*this)[size() - 1]; }
    /// Keeps of each payload only the head, here. file: as for PagedList.
    void pack(PageFile* file);

    /// For loops over all frames.
    class Iterator {
    public:
        Iterator(const ScannedFrames& frames, std::size_t position)
            : frames_{frames}, position_{position} {}
        ScannedFrame operator*() const { return frames_[position_]; }
        Iterator& operator++() {
            ++position_;
            return *this;
        }
        bool operator==(const Iterator& other) const { return position_ == other.position_; }

    private:
        const ScannedFrames& frames_;
        std::size_t position_;
    };
    [[nodiscard]] Iterator begin() const { return {*this, 0}; }
    [[nodiscard]] Iterator end() const { return {*this, size()}; }

private:
    std::vector<ScannedFrame> frames_;  // empty if they are packed
    PackedRows rows_;
};

struct SegmentScan {
    SegmentScan() = default;
    SegmentScan(SegmentScan&&) noexcept = default;
    SegmentScan& operator=(SegmentScan&&) = default;
    SegmentScan(const SegmentScan&) = delete;  // the frames refer to `content`
    SegmentScan& operator=(const SegmentScan&) = delete;
    ~SegmentScan() = default;

    std::string name;
    SegmentId id;                         // according to the name
    std::optional<SegmentHeader> header;  // nullopt: unreadable
    std::uint32_t header_crc = 0;
    ScannedFrames frames;
    std::uint64_t end = segment_header_bytes;  // behind the last frame
    std::uint32_t chain = 0;                   // header_crc of the last frame, else of the segment
    std::uint64_t size_bytes = 0;              // of the file
    std::uint64_t content_end = 0;             // behind its last nonzero byte
    bool has_holes = false;                    // unreadable sectors
    bool has_holes_behind = false;             // the same, at or after `end`
    bool indexed = false;           // from a segment index: all of these frames are durable
    bool heads_only = false;        // payloads are incomplete
    std::uint64_t fingerprint = 0;  // equal for two reads of the same bytes
    Bytes content;                  // what the payloads refer to, unless the frames are packed
    std::uint64_t held_bytes = 0;   // of content, or what it would be with the heads alone
};

/// Scans a file that was read whole, or up to its unwritten end. Its name must be that of a
/// segment.
SegmentScan scan_segment(FileImage image);

/// Whether a valid frame behind the last one of the scan claims that the bytes there were durable.
/// Slow if much of the segment is damaged. Requires the content of the file, or an index.
bool later_frame_claims(const SegmentScan& segment);

/// Whether the payloads can be copied: an index has only their heads.
bool is_complete(const SegmentScan& segment);

/// Whether `newer` has replaced the segment: it begins at the same place of the log, and holds
/// everything that the segment does.
bool is_replaced_by(const SegmentScan& segment, const SegmentScan& newer);

/// Packs the frames, and releases what their payloads referred to. file: as for PagedList.
void pack_frames(SegmentScan& segment, PageFile* file);
/// The same for a segment that was read whole.
void keep_heads(SegmentScan& segment, PageFile* file);

}  // namespace broker::wal
