// Implements the decision table of recovery.h row by row.
#include "broker_core/wal/recovery.h"

#include "broker_core/base/check.h"
#include "broker_core/wal/segment_chain.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <ranges>

namespace broker::wal {
namespace {

/// The log as replayed so far.
class Replay {
public:
    /// Starts with the entry `first`, whose predecessor has the term `term_before`.
    Replay(LogIndex first, Term term_before, PageFile* pages) : heads_{pages}, head_places_{pages} {
        restart(first, term_before);
    }

    /// Allocates room for the frames of the segments that have their payloads.
    void reserve(const std::vector<const SegmentScan*>& segments) {
        std::size_t frames = 0;
        for (const SegmentScan* segment : segments) {
            frames += segment->frames.packed() ? 0 : segment->frames.size();
        }
        entries_.reserve(frames);
    }
    /// Applies a frame; returns false if it is not a valid successor.
    bool apply(const SegmentScan& segment, const ScannedFrame& frame) {
        if ((frame.flags & frame_truncate) != 0) {
            if (frame.index == LogIndex{} || frame.index > last_index().next()) {
                return false;
            }
            // A truncation may reach back into segments that are no longer needed.
            if (frame.index <= first_) {
                restart(frame.index, frame.term);
                return true;
            }
            if (frame.index > last_index()) {
                return false;
            }
            truncate(frame.index);
            return true;
        }
        if ((frame.flags & frame_entry) == 0 || frame.index != last_index().next() ||
            frame.term < last_term_) {
            return false;
        }
        bool const control = (frame.flags & frame_control) != 0;
        auto const shed = frame.length - static_cast<std::uint32_t>(frame.payload.size());
        FramePosition const place{segment.id, frame.offset, frame_bytes(frame.length), frame.term};
        if (segment.frames.packed() && entries_.empty()) {
            heads_.push_back(EntryHead{frame.term, control, shed, frame.payload});
            head_places_.append(place);
        } else {
            entries_.push_back(RecoveredEntry{frame.index, frame.term, control,
                                              Bytes{frame.payload.begin(), frame.payload.end()},
                                              place, shed});
        }
        last_term_ = frame.term;
        return true;
    }
    [[nodiscard]] LogIndex last_index() const {
        return first_.previous() + heads_.size() + entries_.size();
    }
    [[nodiscard]] Term last_term() const { return last_term_; }
    /// Whether the log holds this entry or begins directly after it.
    [[nodiscard]] bool holds(LogIndex index, Term term) const {
        return index.next() >= first_ && index <= last_index() && term_at(index) == term;
    }
    /// Moves the entries after `index`, which the log must hold, into `log`.
    void hand_over(LogIndex index, RecoveredLog& log) {
        std::uint64_t const gone = index.next() - first_;
        std::uint64_t const gone_heads = std::min<std::uint64_t>(gone, heads_.size());
        heads_.drop_front(gone_heads);
        head_places_.forget_to(index);
        entries_.erase(entries_.begin(),
                       entries_.begin() + static_cast<std::ptrdiff_t>(gone - gone_heads));
        log.heads = std::move(heads_);
        log.head_places = std::move(head_places_);
        log.entries = std::move(entries_);
    }

private:
    void restart(LogIndex first, Term term_before) {
        first_ = first;
        term_before_ = term_before;
        last_term_ = term_before;
        heads_.clear();
        head_places_.restart(first.previous());
        entries_.clear();
    }
    /// Requires first_ < first <= last_index().
    void truncate(LogIndex first) {
        std::uint64_t const left = first - first_;
        if (left < heads_.size()) {
            heads_.truncate(left);
            head_places_.truncate(first);
        }
        entries_.resize(left - heads_.size());
        last_term_ = term_at(first.previous());
    }
    /// Requires first_ - 1 <= index <= last_index().
    [[nodiscard]] Term term_at(LogIndex index) const {
        if (index < first_) {
            return term_before_;
        }
        std::uint64_t const at = index - first_;
        return at < heads_.size() ? heads_.at(at).term : entries_[at - heads_.size()].term;
    }

    LogIndex first_;
    Term term_before_;
    Term last_term_;
    EntryHeads heads_;                     // entry i is at position i - first_
    FramePositions head_places_;           // of the same entries
    std::vector<RecoveredEntry> entries_;  // those behind
};

CopiedFrame copy_of(const ScannedFrame& frame) {
    CHECK(frame.payload.size() == frame.length);
    auto const flags =
        static_cast<std::uint16_t>(frame.flags & (frame_entry | frame_truncate | frame_control));
    return CopiedFrame{flags, frame.index, frame.term,
                       Bytes{frame.payload.begin(), frame.payload.end()}};
}

/// Notes the zeros after the last frame of a segment, if they are worth the truncation. Zeros
/// before it may be part of a payload. Frames behind the end that a successor defines stay whole,
/// too: a power loss may take that successor's name, and its copies of them.
void note_unused(const SegmentScan& segment, std::vector<UnusedEnd>& unused) {
    constexpr std::uint64_t least_part = 8;
    std::uint64_t const needed = sector_end(std::max(segment.end, segment.content_end));
    if (!segment.has_holes && needed + segment.size_bytes / least_part < segment.size_bytes) {
        unused.push_back(UnusedEnd{segment.name, needed});
    }
}

/// The number of frames up to the end that the successor defines; nullopt if no frame ends there,
/// or the successor follows another one.
std::optional<std::size_t> frames_before(const SegmentScan& segment,
                                         const SegmentHeader& successor) {
    if (segment.end == successor.previous_length && segment.chain == successor.previous_chain) {
        return segment.frames.size();  // the usual case, which unpacks no frame
    }
    auto const positions = std::views::iota(std::size_t{0}, segment.frames.size());
    auto const behind = std::ranges::partition_point(positions, [&](std::size_t position) {
        return segment.frames[position].end <= successor.previous_length;
    });
    auto const count = static_cast<std::size_t>(behind - positions.begin());
    std::uint64_t end = segment_header_bytes;
    std::uint32_t chain = segment.header_crc;
    if (count > 0) {
        ScannedFrame const last = segment.frames[count - 1];
        end = last.end;
        chain = last.header_crc;
    }
    bool const follows = end == successor.previous_length && chain == successor.previous_chain;
    return follows ? std::optional{count} : std::nullopt;
}

/// Replays a segment that has a successor: every frame up to the defined end must be valid.
bool replay_sealed(const SegmentScan& segment, const SegmentHeader& successor, Replay& replay,
                   WalPosition& proven, RecoveryReport& report) {
    std::optional<std::size_t> const count = frames_before(segment, successor);
    if (!count) {
        return false;
    }
    for (std::size_t i = 0; i < *count; ++i) {
        ScannedFrame const frame = segment.frames[i];
        if (!replay.apply(segment, frame)) {
            return false;
        }
        proven = std::max(proven, frame.frontier);
        ++report.frames_kept;
    }
    return true;
}

/// A log without entries after the base; every existing segment is stale.
RecoveredLog void_log(const std::vector<SegmentScan>& segments, SegmentHeader fresh,
                      const Base& base) {
    RecoveredLog log;
    fresh.first_index = base.index.next();
    fresh.term_before = base.term;
    log.fresh = fresh;
    for (const SegmentScan& segment : segments) {
        log.stale.push_back(segment.name);
    }
    log.report.replaced = !segments.empty();
    log.report.base = base.index;
    return log;
}

/// Replays frames up to the end that `next` defines, if there is one, and returns how many are
/// valid. whole: set to whether that end was reached.
std::size_t replay_sound(const SegmentScan& segment, const SegmentScan* next, Replay& replay,
                         bool& whole) {
    std::uint64_t const end = next == nullptr ? UINT64_MAX : next->header->previous_length;
    std::size_t sound = 0;
    whole = next != nullptr && joins(segment, *next->header);
    for (const ScannedFrame& frame : segment.frames) {
        if (frame.offset >= end) {
            break;
        }
        if (!replay.apply(segment, frame)) {
            whole = false;
            break;
        }
        ++sound;
    }
    return sound;
}

}  // namespace

void unpack_heads(RecoveredLog& log) {
    std::vector<RecoveredEntry> all;
    all.reserve(log.heads.size() + log.entries.size());
    for (std::size_t i = 0; i < log.heads.size(); ++i) {
        EntryHead const head = log.heads.at(i);
        LogIndex const index = log.head_places.first() + i;
        all.push_back(RecoveredEntry{index, head.term, head.control,
                                     Bytes{head.payload.begin(), head.payload.end()},
                                     log.head_places.at(index), head.shed_bytes});
    }
    std::move(log.entries.begin(), log.entries.end(), std::back_inserter(all));
    log.entries = std::move(all);
    log.heads = EntryHeads{};
    log.head_places = FramePositions{};
}

bool joins(const SegmentScan& segment, const SegmentHeader& successor) {
    return segment.header && successor.previous == segment.id &&
           successor.base == segment.header->base + successor.previous_length &&
           frames_before(segment, successor).has_value();
}

std::optional<RecoveredLog> salvage_log(const std::vector<SegmentScan>& segments,
                                        const DiskIdentity& identity, PartitionId partition,
                                        SegmentId largest_id, const Base& base, PageFile* pages) {
    SegmentHeader fresh;
    fresh.cluster = identity.cluster;
    fresh.node = identity.node;
    fresh.disk = identity.disk;
    fresh.partition = partition;
    fresh.segment = largest_id.next();
    Chain const chain = readable_chain(segments, identity, partition, base);
    RecoveredLog log;
    log.report.base = base.index;
    LogIndex const first = chain.empty() ? LogIndex{1} : chain.front()->header->first_index;
    Replay replay{first, chain.empty() ? Term{} : chain.front()->header->term_before, pages};
    for (std::size_t i = 0; i < chain.size(); ++i) {
        const SegmentScan& segment = *chain[i];
        bool whole = false;
        std::size_t const sound =
            replay_sound(segment, i + 1 < chain.size() ? chain[i + 1] : nullptr, replay, whole);
        if (whole) {
            log.report.frames_kept += sound;
            log.segments.push_back(LinkedSegment{segment.id, segment.header->first_index});
            continue;
        }
        if (!is_complete(segment)) {
            return std::nullopt;
        }
        for (std::size_t frame = 0; frame < sound; ++frame) {
            log.copied.push_back(copy_of(segment.frames[frame]));
        }
        log.report.frames_copied = sound;
        log.fresh = *segment.header;
        log.fresh.segment = fresh.segment;
        break;
    }
    if (chain.empty() || (base.index != LogIndex{} && !replay.holds(base.index, base.term))) {
        log = void_log(segments, fresh, base);
        log.report.replaced = false;
        log.report.damaged = true;
        return log;
    }
    replay.hand_over(base.index, log);
    for (const SegmentScan& segment : segments) {
        bool const kept =
            std::any_of(log.segments.begin(), log.segments.end(),
                        [&](const LinkedSegment& linked) { return linked.id == segment.id; });
        if (!kept) {
            log.stale.push_back(segment.name);
        }
    }
    log.report.damaged = true;
    return log;
}

Result<RecoveredLog> recover_log(const std::vector<SegmentScan>& segments,
                                 const DiskIdentity& identity, PartitionId partition,
                                 SegmentId largest_id, const Base& base, const HardStateSlot& slot,
                                 std::uint64_t small_bytes, PageFile* pages) {
    RecoveredLog log;
    log.fresh.cluster = identity.cluster;
    log.fresh.node = identity.node;
    log.fresh.disk = identity.disk;
    log.fresh.partition = partition;
    log.fresh.segment = largest_id.next();
    log.report.base = base.index;
    Result<Chain> const chain = chain_of(segments, identity, partition, base, log.stale);
    if (!chain) {
        return std::unexpected{chain.error()};
    }
    const SyncedEnd& synced = slot.synced;
    if ((chain->empty() ? SegmentId{} : chain->back()->id) < synced.segment) {
        return fail(ErrorCode::damaged, "wal: the newest segment is missing");
    }
    if (chain->empty()) {
        bool const nothing_expected = segments.empty() && base.index == LogIndex{};
        return nothing_expected
                   ? Result<RecoveredLog>{void_log(segments, log.fresh, base)}
                   : fail(ErrorCode::damaged, "wal: a segment of the chain is missing");
    }
    const SegmentHeader& first = *chain->front()->header;
    if (first.first_index > base.index.next()) {
        return fail(ErrorCode::damaged, "wal: entries between the base and the log are missing");
    }
    Replay replay{first.first_index, first.term_before, pages};
    replay.reserve(*chain);
    WalPosition proven;
    for (std::size_t i = 0; i + 1 < chain->size(); ++i) {
        const SegmentScan& segment = *(*chain)[i];
        const SegmentHeader& successor = *(*chain)[i + 1]->header;
        log.segments.push_back(LinkedSegment{segment.id, segment.header->first_index});
        if (successor.base != segment.header->base + successor.previous_length ||
            !replay_sealed(segment, successor, replay, proven, log.report)) {
            return fail(ErrorCode::damaged, "wal: bad frame inside a sealed segment");
        }
        note_unused(segment, log.unused);
    }

    // The last segment: classify the end of its valid frames.
    const SegmentScan& last = *chain->back();
    const SegmentHeader& last_header = *last.header;
    log.segments.push_back(LinkedSegment{last.id, last_header.first_index});
    for (const SegmentScan& segment : segments) {
        // If the next segment is missing, the operator may restore it, and it continues this one.
        bool const has_next = std::ranges::count(segments, segment.id.next(), &SegmentScan::id) > 0;
        if (is_replaced_by(segment, last) && segment.header->floor != Term{} && has_next) {
            log.copies.push_back(segment.name);
        }
    }
    for (const ScannedFrame& frame : last.frames) {
        proven = std::max(proven, frame.frontier);
    }
    if (last.indexed) {
        proven = std::max(proven, last_header.base + last.end);
    }
    // A start copies frames to the same positions of a later segment, before it records that one.
    if (last_header.base + last.end < synced.end) {
        return fail(ErrorCode::damaged, "wal: the log ends before its synced end");
    }
    if (synced.segment == last.id) {
        if (!last.indexed && last.size_bytes < slot.format_1_bytes) {
            return fail(ErrorCode::damaged, "wal: the newest segment has lost its end");
        }
        proven = std::max(proven, synced.end);
    }
    if (later_frame_claims(last)) {
        return fail(ErrorCode::damaged, "wal: bad frame that a later frame claims durable");
    }
    if (last.has_holes_behind) {
        return fail(ErrorCode::damaged, "wal: a sector at the end of the log is unreadable");
    }
    log.report.torn = last.content_end > last.end;
    log.report.bytes_cut = log.report.torn ? last.content_end - last.end : 0;

    log.fresh.previous = last.id;
    log.fresh.previous_length = segment_header_bytes;
    log.fresh.previous_chain = last.header_crc;
    log.fresh.first_index = replay.last_index().next();
    log.fresh.term_before = replay.last_term();
    bool const is_replaced = last.end <= small_bytes && is_complete(last);
    for (const ScannedFrame& frame : last.frames) {
        if (!replay.apply(last, frame)) {
            return fail(ErrorCode::damaged, "wal: frame that cannot follow its predecessor");
        }
        if (last_header.base + frame.end <= proven && !is_replaced) {
            CHECK(log.copied.empty());
            ++log.report.frames_kept;
            log.fresh.previous_length = frame.end;
            log.fresh.previous_chain = frame.header_crc;
            log.fresh.first_index = replay.last_index().next();
            log.fresh.term_before = replay.last_term();
            continue;
        }
        ++log.report.frames_copied;
        log.copied.push_back(copy_of(frame));
    }
    log.fresh.base = last_header.base + log.fresh.previous_length;
    if (log.fresh.previous_length == segment_header_bytes) {
        // Nothing remains of the last segment, so the new one replaces it instead of continuing it.
        SegmentId const id = log.fresh.segment;
        log.fresh = last_header;
        log.fresh.segment = id;
        log.segments.pop_back();
        log.superseded = last.name;
    } else {
        note_unused(last, log.unused);
    }
    if (base.index != LogIndex{} && !replay.holds(base.index, base.term)) {
        if (!base.installed) {
            return fail(ErrorCode::damaged, "wal: the log lacks the last entry of its base");
        }
        SegmentHeader fresh = log.fresh;
        fresh.base = last_header.base + last.end;
        fresh.previous = SegmentId{};
        fresh.previous_length = 0;
        fresh.previous_chain = 0;
        return void_log(segments, fresh, base);
    }
    replay.hand_over(base.index, log);
    return log;
}

}  // namespace broker::wal
