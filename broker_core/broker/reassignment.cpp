// Keeps the newest wish for each partition.
#include "broker_core/broker/reassignment.h"

#include <algorithm>

namespace broker {

void Reassignments::ask(Time now, Reassignment wish) {
    if (const Reassignment* const before = find(wish.partition)) {
        // The clock of another broker may be ahead of this one. And each rebase raises the number
        // of the older wish by one, perhaps before this broker hears of it.
        constexpr std::uint64_t room_for_rebases = 1000;
        wish.number = std::max(wish.number, before->number + room_for_rebases);
    }
    store(now, std::move(wish)).own = true;
}

Reassignments::Heard Reassignments::hear(Time now, const Reassignment& wish) {
    const Reassignment* const before = find(wish.partition);
    if (before != nullptr && *before == wish) {
        known_.renew(now, wish.partition);
        return Heard::known;
    }
    if (before != nullptr && before->is_newer_than(wish)) {
        return Heard::outdated;
    }
    store(now, wish);
    return Heard::news;
}

Reassignments::Known& Reassignments::store(Time now, Reassignment wish) {
    PartitionId const partition = wish.partition;
    const Reassignment* const before = find(partition);
    return known_.store(now, partition,
                        {.wish = std::move(wish),
                         .repeats_until = now + known_.lifetime(),
                         .replaced = before != nullptr ? *before : Reassignment{}});
}

void Reassignments::Known::rebase(const std::vector<BrokerId>& voters) {
    if (wish.from != voters && wish.to != voters &&
        (replaced.from == voters || replaced.to == voters)) {
        replaced = wish;
        wish.from = voters;
        ++wish.number;
    }
}

const Reassignment* Reassignments::find(PartitionId partition) const {
    const Known* const known = known_.last(partition);
    return known != nullptr ? &known->wish : nullptr;
}

}  // namespace broker
