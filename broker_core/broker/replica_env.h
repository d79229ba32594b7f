// The inputs that a replica takes from its node, its results, and the header of its datagrams.
#pragma once

#include "broker_core/base/fifo.h"
#include "broker_core/base/probes.h"
#include "broker_core/base/tuning.h"
#include "broker_core/broker/fact.h"
#include "broker_core/broker/present_disk.h"
#include "broker_core/broker/topics.h"
#include "broker_core/env/disk.h"
#include "broker_core/raft/ready.h"
#include "broker_core/wal/wal.h"

#include <cstdint>
#include <set>
#include <vector>

namespace broker {

struct Recorded;

/// The settings and devices that all replicas of a node share.
struct ReplicaEnv {
    const Tuning& tuning;
    Disk& disk;
    Probes& probes;
    std::vector<Fact>& facts;
    wal::DiskIdentity identity;
    const Topics& topics;
    std::uint64_t seed = 0;
    PresentDisk present_disk;
    const Recorded* recorded = nullptr;  // see NodeConfig
};

/// Adds the partition, for the parts of one replica.
struct PartitionEnv : ReplicaEnv {
    PartitionId partition;

    [[nodiscard]] const TopicConfig& topic() const { return topics.topic_of(partition); }
    void report(FactKind kind, Term term, LogIndex index,
                std::source_location where = std::source_location::current()) const {
        facts.push_back({.kind = kind,
                         .partition = partition,
                         .term = term,
                         .index = index,
                         .last = index,
                         .where = where});
    }
};

struct ReplicaOutput {
    Fifo<wal::Reply> opened;
    std::vector<wal::ProducePart> unknown;    // fate unknown: leadership or entry lost
    std::vector<wal::ProducePart> timed_out;  // fate unknown, too; their append continues
    std::vector<raft::ReadReady> reads;       // leadership confirmed or lost
    std::vector<wal::EntriesRead> read;       // from the files
    bool watermark_moved = false;             // or leadership changed: serve parked fetches again
    bool stepped_down = false;                // implies watermark_moved

    [[nodiscard]] bool empty() const {
        return opened.empty() && unknown.empty() && timed_out.empty() && reads.empty() &&
               read.empty() && !watermark_moved;
    }
};

/// Every datagram between brokers begins with cluster id (u64) and partition (u32).
inline constexpr std::size_t datagram_header_bytes = 12;

/// The header is followed by a Raft message, or by this byte alone: the sender has proof that the
/// partition was deleted.
inline constexpr std::byte deletion_notice{0xff};
constexpr bool is_deletion_notice(ByteSpan datagram) {
    return datagram.size() == datagram_header_bytes + 1 && datagram.back() == deletion_notice;
}

/// The first disk operation id of a partition, so that a completion can be routed to its replica.
constexpr std::uint64_t op_ids_start(PartitionId partition) {
    return std::uint64_t{partition.value()} << 40U;
}
constexpr PartitionId partition_of(OpId op) {
    return PartitionId{static_cast<std::uint32_t>(op.value() >> 40U)};
}

}  // namespace broker
