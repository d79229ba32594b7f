// Lays out frames in groups and segments.
#include "broker_core/wal/writer.h"

#include "broker_core/base/check.h"

#include <algorithm>
#include <utility>

namespace broker::wal {
namespace {

void pad_to(Bytes& bytes, std::uint64_t size) {
    CHECK(bytes.size() <= size);
    if (bytes.size() < size) {
        append_zeros(bytes, size - bytes.size());
    }
}

FrameHeader frame_for(unsigned flags, LogIndex index, Term term) {
    FrameHeader frame;
    frame.flags = static_cast<std::uint16_t>(flags);
    frame.index = index;
    frame.term = term;
    return frame;
}

}  // namespace

void Writer::restore(RecoveredLog& log, const Base& base) {
    if (log.heads.empty()) {
        positions_.restart(base.index);
    } else {
        positions_ = std::move(log.head_places);
    }
    for (const RecoveredEntry& entry : log.entries) {
        positions_.append(entry.place);
    }
    progress_.restore(LogEnd{positions_.last(), last_term_of(log, base)});
}

void Writer::copy_tail(const RecoveredLog& log, Term floor) {
    SegmentHeader header = log.fresh;
    header.floor = floor;
    Bytes content = move_to(header);
    for (const CopiedFrame& copied : log.copied) {
        std::uint64_t const at = frame_start(content.size());
        content.resize(at);
        FrameHeader frame = frame_for(copied.flags, copied.index, copied.term);
        frame.frontier = header.base;
        frame.previous = chain_;
        chain_ = encode_frame(content, frame, copied.payload, header.segment, at);
        indexer_.add_frame(at, frame, copied.payload);
        // If several frames have the same index, the last one is valid; truncated entries have no
        // position.
        if ((frame.flags & frame_entry) != 0 && frame.index >= positions_.first() &&
            frame.index <= progress_.last_index()) {
            positions_.truncate(frame.index);
            CHECK(positions_.last().next() == frame.index);
            positions_.append(
                FramePosition{header.segment, at, frame_bytes(copied.payload.size()), frame.term});
        }
    }
    offset_ = content.size();
    next_.add(header, std::max(env_.tuning.segment_bytes, offset_), content);
}

// ---------------------------------------------------------------------------------------------
// Frames

void Writer::append(Time now, LogEnd entry, bool control, ByteSpan payload) {
    LogEnd const before = progress_.last();
    progress_.append(entry);
    unsigned const flags = control ? frame_entry | frame_control : unsigned{frame_entry};
    encode(now, frame_for(flags, entry.index, entry.term), payload, before);
    FramePosition const position{header_.segment, group_.offset + last_frame_at_,
                                 frame_bytes(payload.size()), entry.term};
    positions_.append(position);
    env_.probes.reached(Probe::wal_append_submitted);
}

void Writer::truncate(Time now, LogEnd kept) {
    close_group();
    LogEnd const before = progress_.last();
    progress_.truncate(kept);
    commit_.truncate(kept);
    positions_.truncate(kept.index.next());
    encode(now, frame_for(frame_truncate, kept.index.next(), kept.term), {}, before);
    group_.truncates = true;
    commit_.ask_for_sync(end());
    close_group();
    env_.probes.reached(Probe::wal_truncated);
}

/// before: the end of the log without this frame, for the header of a segment that starts with it.
/// That also holds for a truncation, since a power loss may remove the frame but keep the segment.
void Writer::encode(Time now, FrameHeader frame, ByteSpan payload, LogEnd before) {
    std::uint64_t start = frame_start(offset_);
    if (start + frame_bytes(payload.size()) > next_.last_size_bytes()) {
        close_group();
        rotate(payload.size(), before, LogIndex{});
        start = frame_start(offset_);
    }
    if (has_open_group()) {
        env_.probes.reached(Probe::group_joined);
    } else {
        group_.bytes = commit_.take_buffer();
        group_.segment = header_.segment;
        group_.offset = start;
        group_opened_at_ = now;
    }
    last_frame_at_ = start - group_.offset;
    pad_to(group_.bytes, last_frame_at_);
    frame.frontier = commit_.frontier();
    frame.previous = chain_;
    chain_ = encode_frame(group_.bytes, frame, payload, header_.segment, start);
    offset_ = group_.offset + group_.bytes.size();
    group_.last = progress_.last();
    ++group_.frames;
    indexer_.add_frame(start, frame, payload);
}

// ---------------------------------------------------------------------------------------------
// Groups

bool Writer::group_due(Time now) const {
    bool const disk_idle = !commit_.is_writing() && !commit_.is_syncing();
    if (env_.tuning.group_window == Duration{}) {
        return disk_idle;
    }
    if (now >= deadline()) {
        return true;
    }
    // While the disk worked, batches of all active producers arrived. Once their answers have left,
    // the same producers send again: the group is complete when it is as large as the one before.
    // If one of them has stopped, one group waits for its window, and the next one does not.
    bool const all_submitted = commit_.groups().empty() || commit_.groups().back().submitted;
    return disk_idle && all_submitted && group_.frames >= previous_group_frames_;
}

void Writer::maybe_close_group(Time now) {
    if (group_due(now)) {
        close_group();
    }
}

void Writer::close_group() {
    if (has_open_group()) {
        commit_.enqueue(finish_group());
    }
}

Group Writer::finish_group() {
    chain_ = mark_group_end(group_.bytes, last_frame_at_, group_.segment,
                            group_.offset + last_frame_at_);
    group_.end = end();
    previous_group_frames_ = group_.frames;
    return std::exchange(group_, Group{});
}

// ---------------------------------------------------------------------------------------------
// Segments

void Writer::restart(LogEnd base) {
    group_ = Group{};
    commit_.discard();
    next_.abandon();
    indexer_.discard_sealed();
    progress_.replace(base);
    positions_.restart(base.index);
    begin_segment(next_header(base), 0, base.index);
}

void Writer::rotate_behind_base() {
    rotate(0, progress_.last(), progress_.last_index());
}

/// payload_bytes: of the first frame, which must fit.
void Writer::rotate(std::uint64_t payload_bytes, LogEnd before, LogIndex behind_base) {
    CHECK(!has_open_group());
    SegmentHeader header = next_header(before);
    header.previous = header_.segment;
    header.previous_length = offset_;
    header.previous_chain = chain_;
    seal_index();
    begin_segment(header, payload_bytes, behind_base);
    env_.probes.reached(Probe::segment_rotated);
}

/// Names no predecessor.
SegmentHeader Writer::next_header(LogEnd before) const {
    return SegmentHeader{.cluster = env_.identity.cluster,
                         .node = env_.identity.node,
                         .disk = env_.identity.disk,
                         .partition = env_.partition,
                         .segment = header_.segment.next(),
                         .base = end(),
                         .first_index = before.index.next(),
                         .term_before = before.term,
                         .previous = SegmentId{}};
}

void Writer::begin_segment(const SegmentHeader& header, std::uint64_t payload_bytes,
                           LogIndex behind_base) {
    std::uint64_t const needed = sector_end(segment_header_bytes + frame_bytes(payload_bytes));
    next_.add(header, std::max(env_.tuning.segment_bytes, needed), move_to(header), behind_base);
}

/// Continues after the header of a new segment, and returns that header as encoded.
Bytes Writer::move_to(const SegmentHeader& header) {
    Bytes sector = encode_segment_header(header);
    indexer_.begin_segment(sector);
    header_ = header;
    offset_ = segment_header_bytes;
    chain_ = segment_header_crc(sector);
    return sector;
}

}  // namespace broker::wal
