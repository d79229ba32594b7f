// The tuning of a broker on a real machine.
#pragma once

#include "broker_core/base/tuning.h"

#include <cstddef>
#include <cstdint>

namespace broker::posix {

struct DaemonConfig;

struct NetworkMemory {
    std::size_t connections_bytes = 30 << 20;
    /// A datagram up to this size takes nothing of them, so that clients cannot delay brokers.
    std::size_t datagram_bytes = 2 << 20;
};

/// Partitions that were formed with a replica on this broker; at least 1.
std::uint64_t partitions_formed(const DaemonConfig& config);

/// For real disks, whose operations take milliseconds, and for shared networks.
Tuning machine_tuning();

/// The least --memory that the partitions of this broker work with.
std::uint64_t memory_needed(const DaemonConfig& config);

/// The part of --memory that is for connections.
NetworkMemory network_memory(const DaemonConfig& config);

/// The tuning of the configuration, with its memory shared out among the partitions of this broker,
/// and with compaction that keeps up with its retention.
Tuning fitted_tuning(const DaemonConfig& config);

}  // namespace broker::posix
