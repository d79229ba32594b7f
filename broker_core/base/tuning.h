// Tuning: the parameters of a broker, with the behaviour that brokerd ships as their default.
//
// The default sizes and times are those of the simulator, whose runs last seconds; brokerd scales
// them up (posix/machine_tuning.cpp). Scenarios can set most parameters, brokerd's flags only a
// few.
#pragma once

#include "broker_core/base/time.h"

#include <cstdint>

namespace broker {

/// When an entry counts as stored, so that it may be counted for a quorum and be acknowledged. Term
/// and vote are synced in every mode.
enum class Durability : std::uint8_t {
    fsync,        // once a sync submitted after its write has completed
    write_cache,  // once its write completed; a sync follows by time or bytes
    none,         // once its write completed; synced only when required
};

/// The log of one partition. A group closes when the disk is idle and no further batch is expected,
/// when its window has passed, when it has the maximum number of batches or bytes, or on rotation,
/// flush or shutdown.
struct WalTuning {
    std::uint64_t segment_bytes = 64 * 1024;  // 4 KiB .. 1 GiB, a multiple of 512
    Duration group_window = 2_ms;             // 0: close as soon as the disk is idle
    std::uint32_t group_max_batches = 1'000;
    std::uint64_t group_max_bytes = 5'000'000;
    std::uint32_t queue_max = 2'500;  // batches not stored yet; beyond this, produce requests wait
    std::uint32_t max_inflight_writes = 4;
    std::uint32_t max_inflight_syncs = 1;
    bool preallocate = true;  // extend a new segment to its full size before its first append
    Durability durability = Durability::fsync;
    // write_cache: a sync is due this long after the oldest unsynced write, or at this many bytes.
    Duration sync_interval = 100_ms;
    std::uint64_t sync_bytes = 1 << 20;
    // A segment with at least this many bytes gets an index, so that a later start need not read
    // it.
    std::uint64_t index_bytes = 1 << 20;
    // Indexes also count after a restart of the machine, if the broker had stopped cleanly. Turn it
    // off for disks that lose synced data with the power.
    bool trust_clean_stop = true;

    friend bool operator==(const WalTuning&, const WalTuning&) = default;
};

struct RaftTuning {
    Duration election_timeout = 150_ms;  // minimum; each node adds random jitter each time
    Duration election_jitter = 150_ms;
    Duration heartbeat = 50_ms;
    std::uint32_t max_inflight = 64;                // unanswered appends to one follower
    std::uint64_t max_inflight_bytes = 1 << 20;     // payload of these
    std::uint64_t max_append_bytes = 64 * 1024;     // payload of one append; at least one entry
    std::uint64_t max_uncommitted_bytes = 8 << 20;  // of one partition; beyond: produce waits
    Duration transfer_timeout = 150_ms;        // after this, a leadership transfer is abandoned
    std::uint64_t snapshot_threshold = 1'000;  // entries committed between two snapshots
    std::uint64_t trailing = 100;              // entries kept below the log start
    std::uint64_t snapshot_chunk = 16 * 1024;  // bytes of a snapshot in one message, >= 1
    // A leader gives up its leadership if its own log stores nothing for this long beyond the group
    // window although entries wait, while a quorum of the other voters stores them.
    Duration stall_timeout = 2'000_ms;

    friend bool operator==(const RaftTuning&, const RaftTuning&) = default;
};

struct BrokerTuning {
    Duration request_timeout = 30_s;  // upper limit of the timeout in a produce request
    Duration shutdown_grace = 10_s;   // from the stop signal to an unclean exit
    // Produce bytes in flight on a node: unanswered or not written yet. Beyond this, requests wait.
    std::uint64_t admission_bytes = 1 << 20;
    std::uint32_t pipelined_max = 100;  // unanswered requests of one connection; then not read
    std::uint32_t fetch_max_bytes = 1 << 20;
    // The newest payload bytes of a partition that stay in memory, for consumers and followers.
    // Older committed entries are read from the disk.
    std::uint64_t hot_buffer_bytes = 1 << 20;
    std::uint64_t hot_entry_bytes = 64;         // what each of them counts for besides its payload
    std::uint32_t message_max_bytes = 1 << 20;  // one record batch
    std::uint64_t retention_bytes = 0;          // for topics without their own limit; 0: no limit
    Duration retention_time{};                  // the same
    bool strict_unknown_producer = true;
    Duration producer_expiry = 86'400_s;
    std::uint32_t idle_producers = 1000;       // that a partition remembers although they expired
    std::uint32_t retired_producers = 20'000;  // older ones, of which it keeps the last sequence
    // A leader hands over to the preferred replica once that one has been in sync, with free space,
    // without a break for this long; 0: leaderships stay where they are.
    Duration preferred_leader_after = 30_s;
    // The memory that all replicas of the broker share equally. A replica keeps less than
    // hot_buffer_bytes if its share is smaller.
    std::uint64_t shared_memory_bytes = 84 << 20;
    std::uint64_t replica_bytes = 96 << 10;  // that each of them needs besides its payloads

    friend bool operator==(const BrokerTuning&, const BrokerTuning&) = default;
};

/// The payload bytes that each of `replicas` >= 1 may keep of shared_memory_bytes.
constexpr std::uint64_t hot_buffer_share(const BrokerTuning& tuning, std::uint64_t replicas) {
    std::uint64_t const share = tuning.shared_memory_bytes / replicas;
    return share > tuning.replica_bytes ? share - tuning.replica_bytes : 0;
}

/// The coordinator of consumer groups, and its log.
struct GroupTuning {
    // How long an empty group waits for more members: its consumers often start together.
    Duration initial_delay = 500_ms;
    // Kafka's offsets.commit.timeout.ms. The heartbeats of a member wait behind its commit, so this
    // must be shorter than a session timeout.
    Duration commit_timeout = 5_s;
    std::uint64_t rewrite_from_bytes = 1 << 20;       // a shorter log is never rewritten
    std::uint64_t rewrite_portion_bytes = 256 << 10;  // the least that a rewrite copies at a time
    std::uint64_t batch_bytes = 64 << 10;             // a batch of this size takes no more records
    std::uint64_t load_bytes = 1 << 20;               // one read of a new coordinator
    // The ids and metadata of all members, which the leader gets in one JoinGroup response. The
    // response stays below the 100,000,000 bytes that librdkafka accepts by default.
    std::uint64_t member_list_max_bytes = 95 << 20;
    // How long a group without members and offsets keeps its last generation, as with Kafka's
    // offsets.retention.check.interval.ms.
    Duration empty_retention = 600_s;
    Duration offsets_retention = 604'800_s;  // Kafka's offsets.retention.minutes: 7 days

    friend bool operator==(const GroupTuning&, const GroupTuning&) = default;
};

struct Tuning {
    WalTuning wal;
    RaftTuning raft;
    BrokerTuning broker;
    GroupTuning groups{};

    friend bool operator==(const Tuning&, const Tuning&) = default;
};

}  // namespace broker
