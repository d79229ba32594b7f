// Reassignment: clients want other brokers to hold a partition.
//
// Any broker may be asked. It repeats the wish to all others until the members are as wanted, so
// that the leader hears it, whichever broker that is by then, and so that every broker can tell
// clients what is under way. A wish names the voters that it was made for: once they have changed,
// it has no effect any more, however late it arrives. Of two wishes the newer one counts;
// if the older one has changed the voters meanwhile, the leader rebases the newer one.
//
//   datagram := cluster u64, partition u32 = 2^32 - 1, kind u8 = 0xfc,
//               (partition u32, number u64, brokers from, brokers to)*
//   brokers  := count u8, broker u32 * count
//
// All integers are little-endian. Brokers of versions that know no reassignments ignore them.
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/base/ids.h"
#include "broker_core/base/result.h"
#include "broker_core/base/time.h"
#include "broker_core/broker/leader_notice.h"

#include <map>
#include <span>
#include <tuple>
#include <vector>

namespace broker {

struct Reassignment {
    PartitionId partition;
    std::uint64_t number = 0;    // a newer wish has a larger one: the time of the request
    std::vector<BrokerId> from;  // ascending; the voters at that time
    std::vector<BrokerId> to;    // ascending, not empty; the same as `from`: no change is wanted

    friend bool operator==(const Reassignment&, const Reassignment&) = default;
    /// Two brokers may be asked at the same time. All brokers must then choose the same wish.
    [[nodiscard]] bool is_newer_than(const Reassignment& other) const {
        return std::tie(number, from, to) > std::tie(other.number, other.from, other.to);
    }
};

inline constexpr std::byte reassignment_notice{0xfc};
inline bool is_reassignment_notice(ByteSpan datagram) {
    return datagram.size() > datagram_header_bytes &&
           load_le<std::uint32_t>(datagram.data() + 8) == no_partition.value() &&
           datagram[datagram_header_bytes] == reassignment_notice;
}
Bytes encode_reassignments(ClusterId cluster, std::span<const Reassignment> wishes);
/// Requires: is_reassignment_notice(datagram). Errors: corrupt.
[[nodiscard]] Result<std::vector<Reassignment>> decode_reassignments(ByteSpan datagram);

/// The newest wish for each partition.
class Reassignments {
public:
    struct Known {
        Reassignment wish;
        Time until;        // forgotten then
        bool own = false;  // this broker was asked, or has led, and repeats it
        /// Notices do not extend this, or two brokers would keep each other's wish forever.
        Time repeats_until;
        Reassignment replaced;  // the wish before; its lists are empty if there was none

        /// For the leader: if the wish was made at a broker that had not yet heard what became of
        /// the one before, turns it into a newer one for the present `voters`.
        void rebase(const std::vector<BrokerId>& voters);
    };

    /// A client has asked this broker. The number of the wish becomes the largest one so far.
    void ask(Reassignment wish, Time until);
    /// outdated: a newer wish is known, and stays.
    enum class Heard : std::uint8_t { news, known, outdated };
    Heard hear(const Reassignment& wish, Time until);
    /// nullptr: no change was asked for lately.
    [[nodiscard]] const Reassignment* find(PartitionId partition) const;
    [[nodiscard]] bool empty() const { return known_.empty(); }
    [[nodiscard]] std::map<PartitionId, Known>& all() { return known_; }
    [[nodiscard]] const std::map<PartitionId, Known>& all() const { return known_; }

private:
    Known& store(Reassignment wish, Time until);

    std::map<PartitionId, Known> known_;
};

}  // namespace broker
