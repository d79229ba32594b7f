// Keeps the newest wish for each partition.
#include "broker_core/broker/reassignment.h"

#include <algorithm>
#include <utility>

namespace broker {

Reassignments::Reassignments(Duration lifetime, NewestWishes recorded)
    : lifetime_{lifetime}, newest_{std::move(recorded)} {
    for (const auto& [partition, newest] : newest_) {
        if (!newest.is_over) {
            known_[partition].own = true;
        }
    }
}

void Reassignments::ask(Time now, Reassignment wish) {
    if (auto const before = newest_.find(wish.partition); before != newest_.end()) {
        // The clock of another broker may be ahead of this one. And each rebase raises the number
        // of the older wish by one, perhaps before this broker hears of it.
        constexpr std::uint64_t room_for_rebases = 1000;
        wish.number = std::max(wish.number, before->second.wish.number + room_for_rebases);
    }
    store(now, std::move(wish)).own = true;
}

Reassignments::Heard Reassignments::hear(Time now, const Reassignment& wish) {
    auto const before = newest_.find(wish.partition);
    if (before != newest_.end() && before->second == NewestWish{wish}) {
        return Heard::known;
    }
    if (before != newest_.end() && before->second.wish.is_newer_than(wish)) {
        return Heard::outdated;
    }
    store(now, wish);
    return Heard::news;
}

Reassignments::Known& Reassignments::store(Time now, Reassignment wish) {
    ++changes_;
    Known& known = known_[wish.partition] = Known{.until = now + lifetime_};
    NewestWish& newest = newest_[wish.partition];
    if (newest.wish != wish) {
        known.replaced = newest.wish;
    }
    newest = NewestWish{std::move(wish)};
    return known;
}

void Reassignments::rebase(PartitionId partition, const std::vector<BrokerId>& voters) {
    Reassignment& wish = newest_.at(partition).wish;
    Reassignment& replaced = known_.at(partition).replaced;
    if (wish.from != voters && wish.to != voters &&
        (replaced.from == voters || replaced.to == voters)) {
        replaced = wish;
        wish.from = voters;
        ++wish.number;
        ++changes_;
    }
}

void Reassignments::end(PartitionId partition) {
    known_.erase(partition);
    newest_.at(partition).is_over = true;
    ++changes_;
}

const Reassignment* Reassignments::find(PartitionId partition) const {
    return known_.contains(partition) ? &newest_.at(partition).wish : nullptr;
}

}  // namespace broker
