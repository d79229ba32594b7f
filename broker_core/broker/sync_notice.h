// Sync notice: a leader tells all other brokers which voters are out of sync.
//
// Only the leader knows, but clients ask any broker for the in-sync replicas. Without such a notice
// all voters count as in sync, so a healthy cluster sends none. A leader sends one at once when the
// voters that it names change, then again and again while there are any, because datagrams may be
// lost, and once more when all are back.
//
//   datagram := cluster u64, partition u32 = 2^32 - 1, kind u8 = 0xfb,
//               (partition u32, term u64, number u64, count of voters u8, voter u32 * count)*
//
// All integers are little-endian. Brokers of versions that know no such notice ignore it.
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/base/ids.h"
#include "broker_core/base/result.h"
#include "broker_core/base/time.h"
#include "broker_core/broker/leader_notice.h"

#include <map>
#include <optional>
#include <span>
#include <vector>

namespace broker {

struct OutOfSync {
    PartitionId partition;
    Term term;
    std::uint64_t number = 0;      // within the term, a later notice has a larger one
    std::vector<BrokerId> voters;  // at most 255; none: all are in sync

    friend bool operator==(const OutOfSync&, const OutOfSync&) = default;
};

inline constexpr std::byte sync_notice{0xfb};
inline bool is_sync_notice(ByteSpan datagram) {
    return is_notice(datagram) && datagram[datagram_header_bytes] == sync_notice;
}
Bytes encode_sync_notice(ClusterId cluster, std::span<const OutOfSync> partitions);
/// Requires: is_sync_notice(datagram). Errors: corrupt.
[[nodiscard]] Result<std::vector<OutOfSync>> decode_sync_notice(ByteSpan datagram);

/// What a broker knows about the voters in sync from others, and what it has told them.
class SyncNotices {
public:
    /// Keeps the newest notice of each partition. An expired one also yields to a lower term,
    /// which a forced leader may have.
    void hear(Time now, Time until, const OutOfSync& notice);
    /// The voters that the newest notice names, whatever its term; nullptr: none counts now.
    [[nodiscard]] const OutOfSync* find(PartitionId partition, Time now) const;

    /// What a leader said last about a voter.
    struct Told {
        BrokerId voter;
        /// Whether the leader hears it. A broker that is back has missed the notices before.
        bool heard = false;

        friend bool operator==(const Told&, const Told&) = default;
    };
    /// By partition that is led here; only those with voters out of sync.
    std::map<PartitionId, std::vector<Told>> told;
    Time next;  // not before
    /// When this broker began to listen.
    std::optional<Time> since;

private:
    struct Heard {
        OutOfSync notice;
        Time until;  // counts before this time
    };
    std::map<PartitionId, Heard> heard_;
};

}  // namespace broker
