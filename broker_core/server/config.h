// ServerConfig: the flags of one broker process, and what its host adds to them.
#pragma once

#include "broker_core/broker/node.h"

#include <cstdint>
#include <string>
#include <vector>

namespace broker::server {

/// How a start treats a directory without a manifest. A voter is a broker on a particular disk
/// (KIP-853), so an empty directory must never pass for one that was lost.
enum class NewDisk : std::uint8_t {
    refuse,    // an error
    forms,     // --new-cluster: the broker is a founding member
    replaces,  // --new-disk: the broker's former disk is lost permanently
};

/// --force-leader: an operator's order to continue with this broker as the only replica.
struct ForcedLeader {
    PartitionId partition;
    Term term;          // the current one of this broker's replica
    Term highest_term;  // of all replicas

    friend bool operator==(const ForcedLeader&, const ForcedLeader&) = default;
};

/// The flags with which an operator repairs partitions.
struct RepairFlags {
    /// --accept-loss: each partition whose only replica is here continues after its damage.
    bool accept_loss = false;
    std::vector<ForcedLeader> forced_leaders;
};

struct ServerConfig {
    ClusterId cluster;
    BrokerId id;
    const Topics* topics = nullptr;  // outlives the server
    Tuning tuning;
    std::uint64_t seed = 0;          // of every random choice of this process
    std::vector<Address> brokers{};  // see NodeConfig
    partition::Decompressor decompressor = nullptr;
    std::string directory = "the data directory";  // its name in the log
    NewDisk new_disk = NewDisk::refuse;
    DiskUuid new_disk_id{};  // for NewDisk::replaces; no disk has had it before
    RepairFlags repairs{};
};

}  // namespace broker::server
