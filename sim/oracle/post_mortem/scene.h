// Scene: what a post-mortem sees of one broker at the moment of a violation.
#pragma once

#include "broker_core/broker/node.h"
#include "sim/devices/virtual_disk.h"
#include "sim/oracle/post_mortem/mechanism.h"

#include <cstdint>
#include <optional>

namespace brokersim {

/// The reactions of one broker's processes to wrong reads after their recoveries.
struct ReadHistory {
    bool missed_damage = false;          // one has read wrong bytes, and has not noticed
    std::uint32_t stops_for_damage = 0;  // since a recovery last reported damage

    /// With one more process. read_wrong_bytes: since its recovery.
    [[nodiscard]] ReadHistory with(const broker::Probes& probes, bool read_wrong_bytes) const {
        bool const stops = probes.count(broker::Probe::log_damage_met) > 0;
        bool const has_noticed = stops || probes.count(broker::Probe::log_read_again) > 0 ||
                                 probes.count(broker::Probe::wal_failed) > 0;
        bool const has_found = probes.count(broker::Probe::wal_damage_found) > 0;
        return {missed_damage || (read_wrong_bytes && !has_noticed),
                has_found ? 0 : stops_for_damage + (stops ? 1 : 0)};
    }
};

/// The evidence that a broker's earlier processes have left.
struct Inheritance {
    /// The mistakes of the last one: false_claim() at its end, or flawed_files() since.
    Mechanisms mistakes;
    ReadHistory reads;
};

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
    Inheritance inherited;          // its `reads` include those of this process

    /// nullptr: it is down, holds no replica of the partition, or still recovers that one.
    [[nodiscard]] const broker::Replica* serving(broker::PartitionId partition) const {
        const broker::Replica* const replica = node == nullptr ? nullptr : node->replica(partition);
        return replica != nullptr && replica->serving() ? replica : nullptr;
    }
};

}  // namespace brokersim
