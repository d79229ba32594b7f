// The surroundings of each part of a node: settings and state to read, and outputs to append to.
#pragma once

#include "broker_core/base/probes.h"
#include "broker_core/broker/fact.h"
#include "broker_core/broker/node_config.h"
#include "broker_core/env/network.h"

#include <optional>
#include <vector>

namespace broker {

struct NodeEnv {
    const NodeConfig& config;
    const Tuning& tuning;
    const Topics& topics;
    ClusterId cluster;
    BrokerId self;
    /// Holds the committed offsets of consumer groups; nullopt: the cluster has no such topic.
    std::optional<PartitionId> offsets_partition;
    const NodeState& state;
    Network& network;
    Probes& probes;
    std::vector<Fact>& facts;

    [[nodiscard]] bool running() const { return state == NodeState::running; }
    /// Whether the node still takes part in its cluster; the end of a stop waits only for the disk.
    [[nodiscard]] bool talks_to_peers() const { return state < NodeState::syncing; }

    void send_to_others(const Bytes& datagram) const {
        for (std::uint32_t number = 1; number <= topics.brokers(); ++number) {
            if (BrokerId const broker{number}; broker != self) {
                network.send(broker, datagram);
            }
        }
    }
};

}  // namespace broker
