// The idempotent batches that a broker refused although a retry may succeed.
//
// A partition that accepts any sequence of an unknown producer can store the second batch of a
// pipeline after it refused the first one, say because it became the leader in between. The first
// batch then stays out of order forever (KAFKA-15591). So the broker remembers the earliest
// refused batch of each connection and partition, and refuses later ones of an unknown producer.
#pragma once

#include "broker_core/base/ids.h"
#include "broker_core/base/time.h"
#include "broker_core/partition/producer_state.h"

#include <map>
#include <utility>

namespace broker {

class RefusedBatches {
public:
    using Key = std::pair<ConnectionId, PartitionId>;

    /// A refusal counts for less than producer_expiry. After that time another leader may have
    /// stored the batch, and the partition may have forgotten its producer.
    explicit RefusedBatches(Duration producer_expiry) : lasts_{producer_expiry} {}

    void note(Time now, Key key, const partition::ProducedRange& range) {
        if (!holds_back(now, key, range)) {
            earliest_.insert_or_assign(key, Refusal{range, now + lasts_});
        }
    }
    /// Whether an earlier batch of the same producer and epoch was refused.
    [[nodiscard]] bool holds_back(Time now, Key key, const partition::ProducedRange& range) const {
        auto const found = earliest_.find(key);
        return found != earliest_.end() && now < found->second.until &&
               partition::precedes(found->second.range, range);
    }
    void forget(ConnectionId connection) {
        auto at = earliest_.lower_bound({connection, PartitionId{}});
        while (at != earliest_.end() && at->first.first == connection) {
            at = earliest_.erase(at);
        }
    }

private:
    struct Refusal {
        partition::ProducedRange range;
        Time until;
    };

    Duration lasts_;
    std::map<Key, Refusal> earliest_;
};

}  // namespace broker
