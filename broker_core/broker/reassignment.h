// Reassignment: clients want other brokers to hold a partition.
//
// Any broker may be asked. It repeats the wish to all others until the members are as wanted, so
// that the leader hears it, whichever broker that is by then, and so that every broker can tell
// clients what is under way. A wish names the voters that it was made for: once they have changed,
// it has no effect any more, however late it arrives. Of two wishes the newer one counts;
// if the older one has changed the voters meanwhile, the leader rebases the newer one.
#pragma once

#include "broker_core/broker/notice.h"
#include "broker_core/broker/notice_timing.h"

#include <vector>

namespace broker {

/// The newest wish for each partition.
class Reassignments {
public:
    struct Known {
        Reassignment wish;
        bool own = false;  // this broker was asked, or has led, and repeats it
        /// Notices do not extend this, or two brokers would keep each other's wish forever.
        Time repeats_until;
        Reassignment replaced;  // the wish before; its lists are empty if there was none

        /// For the leader: if the wish was made at a broker that had not yet heard what became of
        /// the one before, turns it into a newer one for the present `voters`.
        void rebase(const std::vector<BrokerId>& voters);
    };

    /// lifetime: of a wish that is not repeated.
    explicit Reassignments(Duration lifetime) : known_{lifetime} {}

    /// A client has asked this broker. The number of the wish becomes the largest one so far.
    void ask(Time now, Reassignment wish);
    /// outdated: a newer wish is known, and stays.
    enum class Heard : std::uint8_t { news, known, outdated };
    Heard hear(Time now, const Reassignment& wish);
    /// nullptr: no change was asked for lately. An expired wish counts until it is erased.
    [[nodiscard]] const Reassignment* find(PartitionId partition) const;
    [[nodiscard]] Expiring<PartitionId, Known>& known() { return known_; }
    [[nodiscard]] const Expiring<PartitionId, Known>& known() const { return known_; }

private:
    Known& store(Time now, Reassignment wish);

    Expiring<PartitionId, Known> known_;
};

}  // namespace broker
