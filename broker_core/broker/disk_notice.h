// Disk notice: a broker tells the others on which disk it runs.
//
// A voter is a broker on a disk. After a disk was lost, the members of its partitions still name
// the lost one, and their leaders know no other (members.h).
//
//   datagram := cluster u64, partition u32 = 2^32 - 1, kind u8 = 0xfd, disk u64,
//               first fresh partition u32, if the broker has one
//
// All integers are little-endian. Brokers of versions that know no such notice ignore it.
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/base/ids.h"
#include "broker_core/broker/leader_notice.h"
#include "broker_core/broker/present_disk.h"

namespace broker {

inline constexpr std::byte disk_notice{0xfd};
inline constexpr std::size_t disk_notice_bytes = datagram_header_bytes + 1 + sizeof(std::uint64_t);

inline bool is_disk_notice(ByteSpan datagram) {
    return (datagram.size() == disk_notice_bytes ||
            datagram.size() == disk_notice_bytes + sizeof(std::uint32_t)) &&
           load_le<std::uint32_t>(datagram.data() + 8) == no_partition.value() &&
           datagram[datagram_header_bytes] == disk_notice;
}

inline Bytes encode_disk_notice(ClusterId cluster, PresentDisk disk) {
    Bytes datagram;
    append_le(datagram, cluster.value());
    append_le(datagram, no_partition.value());
    datagram.push_back(disk_notice);
    append_le(datagram, disk.uuid.value());
    if (disk.first_fresh != none_fresh) {
        append_le(datagram, disk.first_fresh.value());
    }
    return datagram;
}
/// Requires: is_disk_notice(datagram).
inline PresentDisk decode_disk_notice(ByteSpan datagram) {
    PresentDisk disk{DiskUuid{load_le<std::uint64_t>(datagram.data() + datagram_header_bytes + 1)}};
    if (datagram.size() > disk_notice_bytes) {
        disk.first_fresh = PartitionId{load_le<std::uint32_t>(datagram.data() + disk_notice_bytes)};
    }
    return disk;
}

}  // namespace broker
