// What proves a frame durable.
#include "sim/oracle/disk/proven_frames.h"

#include <algorithm>
#include <span>

namespace brokersim {
namespace {

constexpr std::uint64_t beyond_all_segments = UINT32_MAX;

/// The end up to which the hard state or one of these frames says that the segment is durable.
broker::WalPosition claimed_end(const ReplicaFiles& files, const Segment& segment,
                                std::span<const Frame> frames, const Unreadable& unreadable = {}) {
    broker::WalPosition claimed;
    if (files.synced.segment == segment.header.segment) {
        claimed = files.synced.end;
    }
    for (const Frame& frame : frames) {
        if (frame.durable && (!unreadable || !unreadable(segment.inode, frame.offset, frame.end))) {
            claimed = std::max(claimed, frame.frontier);
        }
    }
    return claimed;
}

}  // namespace

std::vector<FrameSpan> proven_frames(const ReplicaFiles& files, const WantedBehind& wanted) {
    std::vector<FrameSpan> proven;
    const BaseFile* const base = files.newest_base(true);
    std::vector<const Segment*> const chain = files.durable_chain();
    for (std::size_t i = 0; i < chain.size(); ++i) {
        const Segment& segment = *chain[i];
        const Segment* const next = i + 1 < chain.size() ? chain[i + 1] : nullptr;
        // What a base makes superfluous may be gone before anybody reads it.
        if (next != nullptr && base != nullptr && next->header.first_index <= base->index.next()) {
            continue;
        }
        // A frame proves only earlier ones.
        std::span<const Frame> const frames{
            std::ranges::upper_bound(segment.frames(), wanted ? wanted(segment.inode) : 0, {},
                                     &Frame::end),
            segment.frames().end()};
        broker::WalPosition const claimed = claimed_end(files, segment, frames);
        if (proven.empty()) {
            proven.reserve(frames.size());
        }
        for (const Frame& frame : frames) {
            bool const stated = next != nullptr && frame.end <= next->header.previous_length;
            if (frame.durable && (stated || segment.header.base + frame.offset < claimed)) {
                proven.push_back(FrameSpan{segment.inode, frame.offset, frame.end});
            }
        }
    }
    return proven;
}

std::vector<FrameSpan> unproven_frames(const ReplicaFiles& files, const Unreadable& unreadable) {
    std::vector<FrameSpan> unproven;
    std::vector<const Segment*> const chain = files.durable_chain();
    if (chain.empty()) {
        return unproven;
    }
    const Segment& last = *chain.back();
    if (unreadable && unreadable(last.inode, beyond_all_segments, UINT64_MAX)) {
        return unproven;  // the file is lost or cut, and the hard state records its size
    }
    broker::WalPosition const claimed = claimed_end(files, last, last.frames(), unreadable);
    for (const Frame& frame : last.frames()) {
        if (frame.durable && last.header.base + frame.offset >= claimed) {
            unproven.push_back(FrameSpan{last.inode, frame.offset, frame.end});
        }
    }
    return unproven;
}

std::vector<std::uint32_t> chain_files(const ReplicaFiles& files) {
    std::vector<std::uint32_t> inodes;
    for (const Segment* const segment : files.durable_chain()) {
        inodes.push_back(segment->inode);
    }
    return inodes;
}

std::vector<std::uint32_t> base_files(const ReplicaFiles& files) {
    const BaseFile* const base = files.newest_base(true);
    return base == nullptr ? std::vector<std::uint32_t>{} : std::vector{base->inode};
}

std::vector<RecordedSegment> recorded_segments(const ReplicaFiles& files) {
    std::vector<RecordedSegment> recorded;
    std::vector<const Segment*> const chain = files.durable_chain();
    for (std::size_t i = 0; i < chain.size(); ++i) {
        const Segment& segment = *chain[i];
        bool const is_newest = i + 1 == chain.size();
        if (is_newest && segment.header.segment != files.newest.id) {
            break;
        }
        std::uint64_t const size =
            is_newest ? files.newest.size_bytes : chain[i + 1]->header.previous_length;
        recorded.push_back({segment.inode, is_newest, {}});
        for (const Frame& frame : segment.frames()) {
            if (frame.durable && frame.end <= size) {
                recorded.back().frames.push_back(
                    {segment.inode, frame.offset, frame.padded_from()});
            }
        }
    }
    return recorded;
}

}  // namespace brokersim
