// Requests that a node cannot answer in the step in which they arrive, and what they wait for.
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/base/ids.h"
#include "broker_core/base/time.h"
#include "broker_core/broker/awaited.h"
#include "broker_core/protocol/api_table.h"
#include "broker_core/wal/recovery.h"

#include <cstdint>
#include <set>
#include <vector>

namespace broker {

/// The entries that a request reads from the files, by the first index of each read.
using DiskReads = Awaited<LogIndex, std::vector<wal::RecoveredEntry>>;
/// Whether this node has proven that it still leads, by term.
using LeadershipProofs = Awaited<Term, bool>;

/// A partition in which a fetch waits for records.
struct WatchedPartition {
    PartitionId partition;
    Term term;
    Offset from;
    LogIndex counted;             // the last entry that room_bytes and missing_bytes account for
    std::int64_t room_bytes = 0;  // left of the limit for this partition
};

/// A fetch that waits: for new records until its deadline, or for disk reads and leadership
/// proofs, which always complete or fail.
struct ParkedFetch {
    ConnectionId connection;
    std::uint64_t slot = 0;
    Bytes request;  // the body, decoded again for each attempt
    std::int16_t version = 0;
    Time deadline;
    DiskReads reads;
    LeadershipProofs proofs;
    /// Empty unless the last attempt failed only for too few bytes. An attempt copies all records,
    /// so the next one waits until `missing_bytes` more are committed, or a partition is full.
    std::vector<WatchedPartition> watched;
    std::int64_t missing_bytes = 0;

    [[nodiscard]] bool waits() const { return reads.in_flight() > 0 || proofs.in_flight() > 0; }
};

/// The capacity that batches ask for. A batch that the node would reject asks for none.
struct Demand {
    std::uint64_t bytes = 0;
    // The number of batches that exceed a limit of their partition:
    std::uint32_t over_uncommitted = 0;
    std::uint32_t over_log_queue = 0;

    void add(const Demand& other) {
        bytes += other.bytes;
        over_uncommitted += other.over_uncommitted;
        over_log_queue += other.over_log_queue;
    }
    void subtract(const Demand& other) {
        bytes -= other.bytes;
        over_uncommitted -= other.over_uncommitted;
        over_log_queue -= other.over_log_queue;
    }
};

struct WaitingBatch {
    PartitionId partition;
    std::size_t size_bytes = 0;
    Demand demand;  // after the last step of that partition
};

/// A produce request that exceeded a limit. Its connection is not read meanwhile.
struct WaitingProduce {
    ConnectionId connection;
    Bytes frame;
    Time deadline;
    std::vector<WaitingBatch> batches = {};  // ascending by partition
    Demand demand = {};                      // their sum
};

/// A ListOffsets or OffsetFetch request that waits for leadership proofs or for the disk.
struct ParkedRead {
    protocol::ApiKey api = protocol::ApiKey::list_offsets;
    ConnectionId connection;
    std::uint64_t slot = 0;
    Bytes request;  // the body, decoded again for each attempt
    std::int16_t version = 0;
    std::set<std::uint64_t> waits_for;  // numbers of confirmations
    bool lost = false;                  // a confirmation failed
    std::size_t opened_bytes = 0;       // of records, by the look-ups of the present attempt
    DiskReads reads;

    [[nodiscard]] bool waits() const { return !waits_for.empty() || reads.in_flight() > 0; }
};

}  // namespace broker
