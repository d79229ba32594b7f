// Disks: tells faults where the parts of the broker's logs lie, and what they hold.
#include "broker_core/wal/clean_mark.h"
#include "broker_core/wal/hard_state.h"
#include "broker_core/wal/segment_index.h"
#include "sim/oracle/disk/log_places.h"
#include "sim/world/cluster.h"

#include <algorithm>

namespace brokersim {
namespace {

namespace wal = broker::wal;

/// The part of a frame that `where` names; of length 0 if the frame has no such part.
Spot part_of_frame(const DiskFiles& files, const Spot& frame, DamageAt where) {
    constexpr std::uint64_t length_at = 8;  // offset of the length field; see frame.h
    Spot const length{frame.inode, frame.offset + length_at, sizeof(std::uint32_t)};
    if (where == DamageAt::header) {
        return {frame.inode, frame.offset, wal::frame_header_bytes};
    }
    if (where == DamageAt::length) {
        return length;
    }
    std::uint64_t const end = frame.offset + frame.length;
    std::uint64_t begin = frame.offset + wal::frame_header_bytes;
    if (where == DamageAt::padding) {
        const FileBytes& file = files.contents().at(frame.inode).durable;
        begin = length.offset + length.length > file.size
                    ? end
                    : begin + broker::load_le<std::uint32_t>(
                                  file.part(length.offset, length.length).data());
    }
    return {frame.inode, begin, end - std::min(begin, end)};
}

}  // namespace

std::vector<Spot> Disks::frames(std::uint32_t host, std::uint32_t partition) const {
    std::vector<Spot> found;
    for (const FrameSpan& frame :
         durable_frames(truth().files(host + 1, broker::PartitionId{partition}))) {
        found.push_back({frame.inode, frame.offset, frame.end - frame.offset});
    }
    return found;
}

std::vector<Spot> Disks::spots(std::uint32_t host, std::uint32_t partition, DamageAt where) const {
    broker::PartitionId const id{partition};
    const DiskFiles& files = cluster_.hosts()[host].disk->files();
    std::vector<Spot> found;
    auto const add_whole = [&](std::uint32_t inode) {
        found.push_back({inode, 0, files.durable_bytes(inode).size()});
    };
    if (where == DamageAt::segment) {
        for (std::uint32_t const inode : chain_files(truth().files(host + 1, id))) {
            found.push_back({inode, 0, wal::segment_header_bytes});
        }
    } else if (where == DamageAt::hard_state) {
        auto const inode = files.inode_named(wal::hard_state_name(id));
        for (std::uint64_t at = 0; inode && at < files.durable_bytes(*inode).size();
             at += wal::hard_state_slot_stride) {
            found.push_back({*inode, at, wal::hard_state_slot_bytes});
        }
    } else if (where == DamageAt::snapshot) {
        std::ranges::for_each(base_files(truth().files(host + 1, id)), add_whole);
    } else if (where == DamageAt::index || where == DamageAt::mark) {
        for (const auto& [name, inode] : files.names()) {
            if (where == DamageAt::index
                    ? wal::parse_index_name(name, id).has_value()
                    : name == wal::clean_mark_name(id) || name == wal::read_mark_name(id)) {
                add_whole(inode);
            }
        }
    } else {
        for (const Spot& frame : frames(host, partition)) {
            if (Spot const spot = part_of_frame(files, frame, where); spot.length > 0) {
                found.push_back(spot);
            }
        }
    }
    return found;
}

Disks::Stored Disks::stored(std::uint32_t host, std::uint32_t partition) const {
    broker::PartitionId const id{partition};
    return {truth().hard_state(host + 1, id),
            truth().written_log(host + 1, id).last_index() != broker::LogIndex{},
            truth().stored_log(host + 1, id).last_index() != broker::LogIndex{}};
}

}  // namespace brokersim
