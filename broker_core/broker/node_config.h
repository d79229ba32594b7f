// The settings and the states of a node, which its host and all of its parts know.
#pragma once

#include "broker_core/base/ids.h"
#include "broker_core/base/tuning.h"
#include "broker_core/broker/present_disk.h"
#include "broker_core/broker/recorded.h"
#include "broker_core/broker/topics.h"
#include "broker_core/partition/time_lookup.h"
#include "broker_core/wal/wal.h"

#include <cstdint>
#include <string>
#include <vector>

namespace broker {

/// Where clients reach a broker.
struct Address {
    std::string host;
    std::uint16_t port = 9092;
};

struct NodeConfig {
    wal::DiskIdentity identity;
    const Topics* topics = nullptr;  // outlives the node
    Tuning tuning;
    std::uint64_t seed = 0;          // of every random choice of this incarnation
    std::vector<Address> brokers{};  // by id - 1; missing ones are named n1, n2, ..
    /// nullptr: compressed records are not validated, and look-ups by time find their whole batch.
    partition::Decompressor decompressor = nullptr;
    PartitionId first_fresh = none_fresh;  // of a disk that replaced a lost one: present_disk.h
    /// As far as it is durable. Only held partitions serve, a reassignment is answered once it is
    /// there, and a replica drops records only after Node::on_saved(). Outlives the node. nullptr:
    /// the host keeps nothing, and nothing waits for it.
    const Recorded* recorded = nullptr;
};

/// The states of a graceful stop, in order; shutdown.h describes each.
enum class NodeState : std::uint8_t {
    running,
    stopping,      // rejects new requests
    draining,      // answers the requests already admitted
    final_commit,  // writes and syncs every composed frame
    handover,      // transfers the partitions it leads to other brokers
    syncing,       // accepts no more input; syncs the rest and writes the clean-shutdown marks
    closed,        // stopped on request; clean() tells whether everything was synced
    failed,        // the disk reported an error: stopped at once (fail-stop)
};

}  // namespace broker
