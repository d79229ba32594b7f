// What clients assume of the metadata of a partition, however old it is. Part of B13.
#pragma once

#include "broker_core/protocol/metadata.h"

#include <algorithm>
#include <cstdint>

namespace brokersim {

/// What is wrong with a partition in the answer of this broker; nullptr: nothing.
inline const char* metadata_flaw(const broker::protocol::MetadataResponse& answer,
                                 const broker::protocol::MetadataPartition& named,
                                 std::int32_t broker) {
    bool const has_leader = named.error == broker::protocol::KafkaError::none;
    for (std::int32_t const in_sync : named.isr_nodes) {
        if (std::ranges::count(named.replica_nodes, in_sync) == 0) {
            return "an in-sync replica that is no replica";
        }
        if (!has_leader && in_sync != broker) {
            return "another broker as in sync, without a leader that could know";
        }
    }
    auto const is_leader = [&](const broker::protocol::MetadataBroker& listed) {
        return listed.node_id == named.leader_id && !listed.host.empty() && listed.port > 0;
    };
    if (has_leader && std::ranges::none_of(answer.brokers, is_leader)) {
        return "a leader without its address";
    }
    return has_leader && named.replica_nodes.empty() ? "a leader and no replicas" : nullptr;
}

}  // namespace brokersim
