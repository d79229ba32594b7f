// Notices: the datagrams between brokers that belong to no Raft group, and their encoding.
//
//   notice       := cluster u64, partition u32 = 2^32 - 1, kind u8, body
//   leader       := (partition u32, term u64, voters brokers)*
//   sync         := (partition u32, term u64, number u64, voters brokers)*
//   disk         := disk u64 [, first fresh partition u32]
//   reassignment := (partition u32, number u64, from brokers, to brokers)*
//   brokers      := count u8, broker u32 * count
//
// All integers are little-endian.
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/base/ids.h"
#include "broker_core/base/result.h"
#include "broker_core/broker/present_disk.h"
#include "broker_core/broker/recorded.h"
#include "broker_core/broker/replica.h"

#include <span>
#include <vector>

namespace broker {

/// Neither a Raft message nor a deletion notice begins with one of these bytes.
enum class NoticeKind : std::uint8_t {
    peer = 0xf9,    // server/peer_notice.h
    layout = 0xf8,  // server/cluster_layout.h
    sync = 0xfb,
    reassignment = 0xfc,
    disk = 0xfd,
    leader = 0xfe,
};

/// The partition number of datagrams that are about no single partition.
inline constexpr PartitionId no_partition{UINT32_MAX};
/// Whether a datagram is a notice to brokers, of whatever kind, and no message of a Raft group.
inline bool is_notice(ByteSpan datagram) {
    return datagram.size() > datagram_header_bytes &&
           load_le<std::uint32_t>(datagram.data() + 8) == no_partition.value();
}
/// Requires is_notice(). The value may be none of the enumerators.
inline NoticeKind kind_of_notice(ByteSpan datagram) {
    return static_cast<NoticeKind>(datagram[datagram_header_bytes]);
}
inline bool is_notice(ByteSpan datagram, NoticeKind kind) {
    return is_notice(datagram) && kind_of_notice(datagram) == kind;
}
/// The envelope, to which the caller appends the body.
Bytes begin_notice(ClusterId cluster, NoticeKind kind);
/// Requires is_notice().
inline ByteSpan body_of_notice(ByteSpan datagram) {
    return datagram.subspan(datagram_header_bytes + 1);
}

/// The sender leads this partition (leaders.h).
struct LedPartition {
    PartitionId partition;
    Term term;
    std::vector<BrokerId> voters;  // at most 255

    friend bool operator==(const LedPartition&, const LedPartition&) = default;
};

/// The voters that a leader finds out of sync (in_sync.h).
struct OutOfSync {
    PartitionId partition;
    Term term;
    std::uint64_t number = 0;      // within the term, a later notice has a larger one
    std::vector<BrokerId> voters;  // at most 255; none: all are in sync

    friend bool operator==(const OutOfSync&, const OutOfSync&) = default;
};

Bytes encode_leader_notice(ClusterId cluster, std::span<const LedPartition> led);
Bytes encode_sync_notice(ClusterId cluster, std::span<const OutOfSync> partitions);
Bytes encode_disk_notice(ClusterId cluster, PresentDisk disk);
Bytes encode_reassignments(ClusterId cluster, std::span<const Reassignment> wishes);

// Each requires a notice of its kind. Errors: corrupt.
[[nodiscard]] Result<std::vector<LedPartition>> decode_leader_notice(ByteSpan datagram);
[[nodiscard]] Result<std::vector<OutOfSync>> decode_sync_notice(ByteSpan datagram);
[[nodiscard]] Result<PresentDisk> decode_disk_notice(ByteSpan datagram);
[[nodiscard]] Result<std::vector<Reassignment>> decode_reassignments(ByteSpan datagram);

}  // namespace broker
