// Reassignment: clients want other brokers to hold a partition.
//
// Any broker may be asked. It repeats the wish to all others until the members are as wanted, so
// that the leader hears it, whichever broker that is by then, and so that every broker can tell
// clients what is under way. A wish names the voters that it was made for: once they have changed,
// it has no effect any more, however late it arrives. Of two wishes the newer one counts;
// if the older one has changed the voters meanwhile, the leader rebases the newer one.
//
// Each broker records the newest wish for a partition on its disk, and keeps it when it is over. So
// a restart forgets none, and a broker that returns with an old one cannot bring that back.
#pragma once

#include "broker_core/base/time.h"
#include "broker_core/broker/recorded.h"

namespace broker {

class Reassignments {
public:
    /// A wish that is not over.
    struct Known {
        bool own = false;  // this broker was asked, or has led: it repeats the wish even if not due
        Time until;        // it is over then, unless it is still due
        Reassignment replaced;  // the wish before; its lists are empty if there was none
    };

    /// lifetime: of a wish that is no longer due.
    Reassignments(Duration lifetime, NewestWishes recorded);

    /// A client has asked this broker. The number of the wish becomes the largest one so far.
    void ask(Time now, Reassignment wish);
    /// outdated: a newer wish is known, and stays.
    enum class Heard : std::uint8_t { news, known, outdated };
    Heard hear(Time now, const Reassignment& wish);
    /// For the leader: if the wish was made at a broker that had not yet heard what became of the
    /// one before, turns it into a newer one for the present `voters`. Requires find().
    void rebase(PartitionId partition, const std::vector<BrokerId>& voters);
    /// Requires find().
    void renew(Time now, PartitionId partition) { known_.at(partition).until = now + lifetime_; }
    void end(PartitionId partition);

    /// nullptr: there is no wish, or it is over.
    [[nodiscard]] const Reassignment* find(PartitionId partition) const;
    [[nodiscard]] std::map<PartitionId, Known>& known() { return known_; }
    [[nodiscard]] const std::map<PartitionId, Known>& known() const { return known_; }
    [[nodiscard]] const NewestWishes& newest() const { return newest_; }
    /// How often newest() has changed.
    [[nodiscard]] std::uint64_t changes() const { return changes_; }

private:
    Known& store(Time now, Reassignment wish);

    Duration lifetime_;
    NewestWishes newest_;
    std::uint64_t changes_ = 0;
    std::map<PartitionId, Known> known_;
};

}  // namespace broker
