// RetryDemands: a leader accepts a producer that it may have forgotten only on a retry.
//
// An unknown producer that begins behind sequence 0 was forgotten, or its earlier batch was refused
// or went to another broker. In the second case an append loses that batch: it stays out of order
// forever, and librdkafka reports it as delivered once a later sequence is acknowledged.
//
// Only the client knows which case it is, and its retry tells: a client retries its oldest
// unacknowledged batch first, and none while an earlier one is in flight to another broker. So the
// leader refuses the batch once. If the batch returns on the same connection, and no earlier one
// came in between, it is the oldest.
//
// A refusal harms kafkajs: it numbers the batches of all partitions of the request anew, also the
// stored ones, and so loses and duplicates messages. Demands therefore apply only to clients that
// send ApiVersions 3 or later, as librdkafka does and kafkajs does not. For the others the broker
// has only RefusedBatches.
#pragma once

#include "broker_core/base/ids.h"
#include "broker_core/partition/producer_state.h"

#include <cstddef>
#include <map>
#include <set>
#include <tuple>

namespace broker {

class RetryDemands {
public:
    using Key = std::tuple<ConnectionId, PartitionId, ProducerId>;

    void on_api_versions(ConnectionId connection, std::int16_t version) {
        if (version >= api_versions_min) {
            connections_.insert(connection);
        }
    }
    [[nodiscard]] bool apply_to(ConnectionId connection) const {
        return connections_.contains(connection);
    }
    /// Whether the batch is the demanded retry. If not, the caller must refuse it with a retriable
    /// error. A demand holds for one term, in which the leader truncates nothing.
    [[nodiscard]] bool admit(const Key& key, const partition::ProducedRange& range, Term term) {
        auto const found = oldest_.find(key);
        if (found != oldest_.end() && found->second.term == term) {
            const partition::ProducedRange& oldest = found->second.range;
            if (partition::precedes(oldest, range)) {
                return false;
            }
            if (oldest.epoch == range.epoch && oldest.first_sequence == range.first_sequence) {
                oldest_.erase(found);
                return true;
            }
        }
        if (oldest_.size() == demands_max) {
            oldest_.clear();  // costs each of them another retry
        }
        oldest_.insert_or_assign(key, Demand{range, term});
        return false;
    }
    /// The producer is known, or begins at sequence 0.
    void cancel(const Key& key) {
        if (!oldest_.empty()) {
            oldest_.erase(key);
        }
    }
    /// A batch was refused for another reason, and may be older than a demanded one.
    void cancel(ConnectionId connection, PartitionId partition) {
        erase(connection, partition, partition);
    }
    void forget(ConnectionId connection) {
        erase(connection, PartitionId{}, PartitionId{UINT32_MAX});
        connections_.erase(connection);
    }

private:
    static constexpr std::int16_t api_versions_min = 3;
    static constexpr std::size_t demands_max = 1U << 16U;

    struct Demand {
        partition::ProducedRange range;
        Term term;
    };

    void erase(ConnectionId connection, PartitionId first, PartitionId last) {
        oldest_.erase(oldest_.lower_bound({connection, first, ProducerId{0}}),
                      oldest_.upper_bound({connection, last, ProducerId{INT64_MAX}}));
    }

    std::set<ConnectionId> connections_;
    std::map<Key, Demand> oldest_;
};

}  // namespace broker
