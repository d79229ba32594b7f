// Finds the places that a fault can aim at. They follow from what the disk holds, never from what a
// recovery can notice.
#include "sim/broker_faults/damaged_places.h"

#include "broker_core/wal/clean_mark.h"
#include "broker_core/wal/hard_state.h"
#include "broker_core/wal/segment_index.h"
#include "sim/oracle/disk/log_places.h"
#include "sim/oracle/disk_truth.h"

#include <algorithm>
#include <array>

namespace brokersim {

Bytes bytes_at(const FaultScene& scene, std::uint32_t host, const Spot& spot) {
    const FileBytes& file = scene.disks.disk(host).files().contents().at(spot.inode).durable;
    std::uint64_t const begin = std::min(spot.offset, file.size);
    return file.part(begin, std::min(spot.length, file.size - begin));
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
    Bytes const bytes = bytes_at(scene, host, length);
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

/// Any file, with the same chance whatever its size, and in it a few bytes, many, or the whole end.
std::optional<Spot> draw_range(FaultScene& scene, const DiskFiles& files) {
    if (files.names().empty()) {
        return std::nullopt;
    }
    auto const place = static_cast<std::ptrdiff_t>(scene.random.below(files.names().size()));
    std::uint32_t const inode = std::next(files.names().begin(), place)->second;
    const FileBytes& durable = files.contents().at(inode).durable;
    // Most of a preallocated file is zeros, of which the first page is enough.
    std::uint64_t const end = std::min(durable.size, durable.written.size() + disk_page);
    if (durable.written.size() == 0) {
        return std::nullopt;
    }
    std::uint64_t const offset =
        scene.random.below(scene.random.below(4) == 0 ? end : durable.written.size());
    auto const rest = static_cast<std::int64_t>(end - offset);
    std::int64_t const length =
        scene.random.below(3) == 0 ? rest : scene.random.log_uniform(1, rest);
    return Spot{inode, offset, static_cast<std::uint64_t>(length)};
}

}  // namespace

std::optional<Spot> draw_spot(FaultScene& scene, std::uint32_t host, DamageAt& where,
                              std::span<const DamageAt> usual) {
    std::vector<DamageAt> kinds{where};
    if (where == DamageAt::any) {
        kinds.assign(usual.begin(), usual.end());
        std::ranges::rotate(
            kinds, kinds.begin() + static_cast<std::ptrdiff_t>(scene.random.below(kinds.size())));
        constexpr std::array others = {DamageAt::anywhere, DamageAt::anywhere, DamageAt::index,
                                       DamageAt::mark};
        if (is_by_chance(scene.element) && scene.random.below(3) == 0) {
            kinds.insert(kinds.begin(),
                         {others.at(scene.random.below(others.size())), DamageAt::anywhere});
        }
    }
    for (DamageAt const kind : kinds) {
        std::optional<Spot> spot;
        if (kind == DamageAt::anywhere) {
            spot = draw_range(scene, scene.disks.disk(host).files());
        } else if (std::vector<Spot> const spots = spots_of(scene, host, kind); !spots.empty()) {
            spot = spots[scene.random.below(spots.size())];
            // Old places far outnumber the newest one, which is the hardest to protect.
            if (scene.random.below(3) == 0) {
                spot = spots.back();
            }
        }
        if (spot) {
            where = kind;
            return spot;
        }
    }
    return std::nullopt;
}

std::vector<Spot> spots_of(const FaultScene& scene, std::uint32_t host, DamageAt where) {
    namespace wal = broker::wal;
    std::vector<Spot> spots;
    const DiskTruth& truth = scene.damage->truth();
    const VirtualDisk& disk = scene.disks.disk(host);
    for (std::uint32_t number = 0; number < scene.cluster.partitions(); ++number) {
        broker::PartitionId const partition{number};
        switch (where) {
            case DamageAt::payload:
            case DamageAt::header:
            case DamageAt::length:
            case DamageAt::padding:
                for (const FrameSpan& frame : durable_frames(truth.files(host + 1, partition))) {
                    Spot const spot = spot_in(scene, host, frame, where);
                    if (spot.length > 0) {
                        spots.push_back(spot);
                    }
                }
                break;
            case DamageAt::segment:
                for (std::uint32_t const inode : chain_files(truth.files(host + 1, partition))) {
                    spots.push_back(Spot{inode, 0, wal::segment_header_bytes});
                }
                break;
            case DamageAt::hard_state:
                if (auto const inode = disk.files().inode_named(wal::hard_state_name(partition))) {
                    for (std::uint64_t at = 0; at < disk.files().durable_bytes(*inode).size();
                         at += wal::hard_state_slot_stride) {
                        spots.push_back(Spot{*inode, at, wal::hard_state_slot_bytes});
                    }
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
            case DamageAt::anywhere:
                break;
        }
    }
    return spots;
}

}  // namespace brokersim
