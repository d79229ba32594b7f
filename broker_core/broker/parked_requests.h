// Requests that a node cannot answer in the step in which they arrive, and what they wait for.
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/base/ids.h"
#include "broker_core/base/time.h"
#include "broker_core/protocol/api_table.h"
#include "broker_core/protocol/list.h"
#include "broker_core/wal/recovery.h"

#include <algorithm>
#include <cstdint>
#include <vector>

namespace broker {

/// Entries that a request reads from the files: one read for each position it names.
struct DiskRead {
    PartitionId partition;
    LogIndex first;
    std::uint64_t number = 0;  // of Replica::read()
    bool done = false;
    std::vector<wal::RecoveredEntry> entries;
};

/// A proof that this node still leads, requested by a fetch.
struct FetchProof {
    PartitionId partition;
    Term term;
    std::uint64_t number = 0;  // of Replica::confirm_leadership()
    bool done = false;
};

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
    std::vector<DiskRead> reads;
    std::vector<FetchProof> proofs;
    /// Empty unless the last attempt failed only for too few bytes. An attempt copies all records,
    /// so the next one waits until `missing_bytes` more are committed, or a partition is full.
    std::vector<WatchedPartition> watched;
    std::int64_t missing_bytes = 0;

    [[nodiscard]] bool waits() const {
        auto const open = [](const auto& each) { return !each.done; };
        return std::ranges::any_of(reads, open) || std::ranges::any_of(proofs, open);
    }
};

struct BatchSize {
    PartitionId partition;
    std::size_t bytes = 0;
};
/// The capacity that a produce request asks for.
using BatchSizes = protocol::List<BatchSize>;

/// A produce request that exceeded a limit. Its connection is not read meanwhile.
struct WaitingProduce {
    ConnectionId connection;
    Bytes frame;
    Time deadline;
    BatchSizes batches;  // every step checks them, so they are decoded only once
};

/// A ListOffsets or OffsetFetch request that waits for leadership proofs or for the disk.
struct ParkedRead {
    protocol::ApiKey api = protocol::ApiKey::list_offsets;
    ConnectionId connection;
    std::uint64_t slot = 0;
    Bytes request;  // the body, decoded again for each attempt
    std::int16_t version = 0;
    std::vector<std::uint64_t> waits_for;  // numbers of confirmations
    bool lost = false;                     // a confirmation failed
    std::vector<DiskRead> reads;

    [[nodiscard]] bool waits() const {
        return !waits_for.empty() || std::any_of(reads.begin(), reads.end(),
                                                 [](const DiskRead& read) { return !read.done; });
    }
};

}  // namespace broker
