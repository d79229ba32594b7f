// Leader notice: a broker tells another one which partitions it leads.
//
// Raft messages reach only the members of a partition, but a client may ask any broker for the
// leader. So a leader sends notices to the brokers that are not members of its partition: at once
// when its term begins, and again and again, because datagrams may be lost. Each notice counts for
// a while only, so that the last word of a dead leader is forgotten.
//
//   datagram := cluster u64, partition u32 = 2^32 - 1, kind u8 = 0xfe,
//               (partition u32, term u64, count of voters u8, voter u32 * count)*
//
// All integers are little-endian. Brokers of versions that know no notices ignore the datagram,
// since they have no partition of that number.
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/base/ids.h"
#include "broker_core/base/result.h"
#include "broker_core/base/time.h"
#include "broker_core/broker/replica.h"

#include <map>
#include <span>
#include <vector>

namespace broker {

/// The partition number of datagrams that are about no single partition.
inline constexpr PartitionId no_partition{UINT32_MAX};
/// Whether a datagram is a notice to brokers, of whatever kind, and no message of a Raft group.
inline bool is_notice(ByteSpan datagram) {
    return datagram.size() > datagram_header_bytes &&
           load_le<std::uint32_t>(datagram.data() + 8) == no_partition.value();
}

/// Election timeouts between two notices of any kind, and until one no longer counts: two of them
/// may be lost, and a new leader is usually elected before the last word of the old one is
/// forgotten.
inline constexpr std::int64_t notice_every = 2;
inline constexpr std::int64_t notice_counts_for = 3 * notice_every;

struct LedPartition {
    PartitionId partition;
    Term term;
    std::vector<BrokerId> voters;  // at most 255

    friend bool operator==(const LedPartition&, const LedPartition&) = default;
};

/// Neither a Raft message nor a deletion notice begins with this byte.
inline constexpr std::byte leader_notice{0xfe};
inline bool is_leader_notice(ByteSpan datagram) {
    return is_notice(datagram) && datagram[datagram_header_bytes] == leader_notice;
}

Bytes encode_leader_notice(ClusterId cluster, std::span<const LedPartition> led);
/// Requires: is_leader_notice(datagram). Errors: corrupt.
[[nodiscard]] Result<std::vector<LedPartition>> decode_leader_notice(ByteSpan datagram);

/// What the notices of other brokers said last.
class HeardLeaders {
public:
    struct Heard {
        BrokerId leader;
        Term term;
        std::vector<BrokerId> voters;
        Time until;        // counts before this time
        LogIndex log_end;  // of this broker's replica when the notice arrived
    };

    /// Keeps the newer one, by its term, of this notice and one that still counts.
    void hear(Time now, Time until, BrokerId leader, const LedPartition& led,
              LogIndex log_end = {});
    /// nullptr: no notice about the partition counts now.
    [[nodiscard]] const Heard* find(PartitionId partition, Time now) const;
    /// The last notice, even if it no longer counts; nullptr: there was none.
    [[nodiscard]] const Heard* last(PartitionId partition) const;

private:
    std::map<PartitionId, Heard> heard_;
};

}  // namespace broker
