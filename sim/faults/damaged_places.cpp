// Places where recovery detects damage.
#include "sim/faults/damaged_places.h"

#include "broker_core/wal/clean_mark.h"
#include "broker_core/wal/hard_state.h"
#include "broker_core/wal/segment_index.h"
#include "sim/oracle/disk/proven_frames.h"
#include "sim/oracle/disk_truth.h"

#include <algorithm>

namespace brokersim {

ByteSpan bytes_at(const FaultScene& scene, std::uint32_t host, const Spot& spot) {
    return part_of(scene.disks.disk(host).files().durable_bytes(spot.inode).span(), spot);
}

namespace {

/// The part of a frame that `where` names; of length 0 if the frame has no such part.
Spot spot_in(const FaultScene& scene, std::uint32_t host, const FrameSpan& frame, DamageAt where) {
    namespace wal = broker::wal;
    constexpr std::uint64_t length_at = 8;  // offset of the length field; see frame.h
    Spot const length{frame.inode, frame.offset + length_at, sizeof(std::uint32_t)};
    if (where == DamageAt::header) {
        return {frame.inode, frame.offset, wal::frame_header_bytes};
    }
    if (where == DamageAt::length) {
        return length;
    }
    std::uint64_t const payload = frame.offset + wal::frame_header_bytes;
    if (where == DamageAt::payload) {
        return {frame.inode, payload, frame.end - std::min(payload, frame.end)};
    }
    ByteSpan const bytes = bytes_at(scene, host, length);
    std::uint64_t const end = bytes.size() < length.length
                                  ? frame.end
                                  : payload + broker::load_le<std::uint32_t>(bytes.data());
    return {frame.inode, end, frame.end - std::min(end, frame.end)};
}

/// Adds one spot for each whole index file, or each marker file, of a partition.
void add_side_files(const DiskFiles& files, broker::PartitionId partition, DamageAt where,
                    std::vector<Spot>& spots) {
    namespace wal = broker::wal;
    for (const auto& [name, inode] : files.names()) {
        bool const is_meant =
            where == DamageAt::index
                ? wal::parse_index_name(name, partition).has_value()
                : name == wal::clean_mark_name(partition) || name == wal::read_mark_name(partition);
        if (is_meant) {
            spots.push_back(Spot{inode, 0, files.durable_bytes(inode).size()});
        }
    }
}

}  // namespace

std::vector<Spot> spots_of(const FaultScene& scene, std::uint32_t host, DamageAt where) {
    namespace wal = broker::wal;
    std::vector<Spot> spots;
    const DiskTruth& truth = scene.disks.truth();
    const VirtualDisk& disk = scene.disks.disk(host);
    for (std::uint32_t number = 0; number < scene.cluster.partitions(); ++number) {
        broker::PartitionId const partition{number};
        switch (where) {
            case DamageAt::payload:
            case DamageAt::header:
            case DamageAt::length:
            case DamageAt::padding:
                for (const FrameSpan& frame : proven_frames(truth.files(host + 1, partition))) {
                    Spot const spot = spot_in(scene, host, frame, where);
                    if (spot.length > 0) {
                        spots.push_back(spot);
                    }
                }
                break;
            case DamageAt::segment:
                for (std::uint32_t const inode : chain_files(truth.files(host + 1, partition))) {
                    constexpr std::uint64_t covered = 64;
                    spots.push_back(Spot{inode, 0, covered});
                }
                break;
            case DamageAt::hard_state:
                if (auto const inode = disk.files().inode_named(wal::hard_state_name(partition))) {
                    spots.push_back(Spot{*inode, 0, wal::hard_state_slot_bytes});
                }
                break;
            case DamageAt::snapshot:
                for (std::uint32_t const inode : base_files(truth.files(host + 1, partition))) {
                    spots.push_back(Spot{inode, 0, disk.files().durable_bytes(inode).size()});
                }
                break;
            case DamageAt::index:
            case DamageAt::mark:
                add_side_files(disk.files(), partition, where, spots);
                break;
            case DamageAt::any:
                break;
        }
    }
    return spots;
}

}  // namespace brokersim
