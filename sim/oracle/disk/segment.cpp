// From the bytes of a segment file to its frames.
#include "sim/oracle/disk/segment.h"

#include "broker_core/base/check.h"
#include "broker_core/base/hash.h"
#include "sim/oracle/disk/intact_bytes.h"
#include "sim/oracle/search_from_end.h"

#include <algorithm>
#include <optional>

namespace brokersim {

namespace wal = broker::wal;

namespace {

template <class Frames>
auto first_from(Frames& frames, std::uint64_t offset) {
    if (frames.empty() || frames.back().offset < offset) {
        return frames.end();
    }
    return partition_point_from_end(frames,
                                    [=](const Frame& frame) { return frame.offset < offset; });
}

/// bytes: begin with the frame, at this offset of its segment.
Frame frame_of(const wal::FrameHeader& header, ByteSpan bytes, std::uint64_t offset, bool durable) {
    std::uint64_t const end = wal::frame_end(offset, header);
    CHECK(end <= UINT32_MAX);  // a segment has at most 1 GiB and one group
    return {
        .offset = static_cast<std::uint32_t>(offset),
        .end = static_cast<std::uint32_t>(end),
        .index = header.index,
        .term = header.term,
        .frontier = header.frontier,
        .payload_hash = broker::hash_bytes(bytes.subspan(wal::frame_header_bytes, header.length)),
        .header_crc = header.header_crc,
        .truncate = (header.flags & wal::frame_truncate) != 0,
        .control = (header.flags & wal::frame_control) != 0,
        .durable = durable};
}

}  // namespace

std::uint64_t Segment::known_at(std::uint64_t offset, bool durable) const {
    if (offset < wal::segment_header_bytes) {
        return !durable || header_durable ? wal::segment_header_bytes - offset : 0;
    }
    const std::vector<Frame>& frames = this->frames();
    if (frames.empty() || frames.back().end <= offset) {
        return 0;
    }
    auto const behind = first_from(frames, offset);
    if (behind == frames.begin()) {
        return 0;
    }
    const Frame& before = *std::prev(behind);
    // A log writes nothing but the same bytes where a frame stands: after a full disk, once more.
    bool const known = !durable || before.durable;
    return known && offset < before.end ? before.end - offset : 0;
}

[[gnu::flatten]] void Segment::read(std::uint64_t offset, ByteSpan data, bool durable) {
    remains_.reset();
    std::uint64_t const known = known_at(offset, durable);
    if (known >= data.size()) {
        return;  // what is left of a write that was cut short inside its last frame
    }
    offset += known;
    data = data.subspan(known);
    UnparsedBytes& unparsed = durable ? durable_in_part_ : written_in_part_;
    std::uint64_t const end = offset + data.size();
    // Most writes hold whole frames, and need no copy.
    std::uint64_t const whole =
        unparsed.touches(offset, end) ? offset : parse(offset, data, durable);
    if (whole < end) {
        unparsed.add(whole, data.subspan(whole - offset), [&](std::uint64_t from, ByteSpan bytes) {
            return parse(from, bytes, durable);
        });
    }
}

std::uint64_t Segment::parse(std::uint64_t offset, ByteSpan data, bool durable) {
    if (offset == 0 && data.size() < wal::segment_header_bytes) {
        return 0;
    }
    std::uint64_t at = offset == 0 ? wal::segment_header_bytes : offset;
    if (offset == 0 && durable) {
        header_durable = true;
    }
    std::vector<Frame>& frames = frames_.edit();
    auto place = first_from(frames, at);
    while (at < offset + data.size()) {
        // Frames are decoded at their place in the segment, but only this write's bytes are here.
        std::uint64_t const start = wal::frame_start(at);
        if (start + wal::frame_header_bytes > offset + data.size()) {
            return at;
        }
        ByteSpan const rest = data.subspan(start - offset);
        while (place != frames.end() && place->offset < start) {
            ++place;
        }
        bool const is_known = place != frames.end() && place->offset == start;
        // A sync reports the bytes of a write again, whose checksums were verified then.
        if (durable && is_known && place->end - start <= rest.size() &&
            broker::load_le<std::uint32_t>(rest.data()) == place->header_crc) {
            place->durable = true;
            at = place->end;
            continue;
        }
        std::optional<wal::FrameHeader> const frame_header =
            intact_frame(rest, header.segment, start);
        if (!frame_header) {
            return at;
        }
        at = wal::frame_end(start, *frame_header);
        if (is_known) {
            place->durable = place->durable || durable;
            continue;
        }
        Frame const frame = frame_of(*frame_header, rest, start, durable);
        if (place == frames.end()) {
            frames.push_back(frame);
            place = frames.end();
        } else {
            place = frames.insert(place, frame);
        }
    }
    return at;
}

void Segment::revert(ByteSpan content) {
    auto const stands = [&](const Frame& frame) {
        if (frame.durable || frame.end > content.size()) {
            return frame.durable;
        }
        return intact_frame(content.subspan(frame.offset), header.segment, frame.offset)
            .has_value();
    };
    std::erase_if(frames_.edit(), [&](const Frame& frame) { return !stands(frame); });
    written_in_part_.clear();
    remains_.reset();
}

void Segment::lose_power() {
    linked = false;
    linked_durably = false;
    passed_over = false;
    passed_over_durably = false;
    header_durable = false;
    if (!remains_) {
        frames_ = {};
    }
    written_in_part_.clear();
    durable_in_part_.clear();
}

void Segment::survive(const FileBytes& remains) {
    header_durable = true;
    if (remains_ && same_bytes(remains_->written, remains_->size, remains.written, remains.size)) {
        return;
    }
    remains_ = remains;
    frames_ = {};
    // A copy, since loading all spilled files would fill the memory.
    broker::Bytes const written =
        remains.part(0, std::max(remains.written.size(), wal::segment_header_bytes));
    std::uint64_t const end = parse(0, written, true);
    // The zeros behind these bytes may complete the next frame.
    if (std::uint64_t const start = wal::frame_start(end); start < written.size()) {
        std::uint64_t const frame_end =
            start +
            frame_size_by(remains.part(start, wal::frame_header_bytes), header.segment, start);
        (void)parse(end, remains.part(end, std::min(remains.size, frame_end) - end), true);
    }
}

}  // namespace brokersim
