// Scene: what a post-mortem sees of one broker at the moment of a violation.
#pragma once

#include "broker_core/broker/node.h"
#include "sim/devices/virtual_disk.h"
#include "sim/oracle/post_mortem/mechanism.h"

#include <cstdint>
#include <optional>

namespace brokersim {

struct Scene {
    std::uint32_t number = 0;            // from 1
    const broker::Node* node = nullptr;  // nullptr: it is down
    const VirtualDisk* disk = nullptr;
    const broker::Event* event = nullptr;  // that the node handles; nullptr: none
    broker::Time clock;                    // its monotonic one
    /// How many files its disk had created when the process finished its recovery; nothing: it
    /// still recovers.
    std::optional<std::uint32_t> files_at_recovery;
    bool read_wrong_bytes = false;  // this process did
    bool read_damage = false;       // and the next one will, too
    /// What its last process had done wrong: false_claim() at its end, or flawed_files() since.
    Mechanisms inherited;

    /// nullptr: it is down, holds no replica of the partition, or still recovers that one.
    [[nodiscard]] const broker::Replica* serving(broker::PartitionId partition) const {
        const broker::Replica* const replica = node == nullptr ? nullptr : node->replica(partition);
        return replica != nullptr && replica->serving() ? replica : nullptr;
    }
};

}  // namespace brokersim
