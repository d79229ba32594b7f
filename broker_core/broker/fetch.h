// Fetch: serves whole batches below the high watermark, from the leader. Long polls wait for more.
//
// New records are served from memory, older ones from the log files. A fetch that needs the files
// waits for the disk reads of all partitions that this node still leads. It is then evaluated
// again, since the records may be deleted by then. In the same way, a fetch beyond the end of the
// log waits for proof that this node still leads, and one with records waits until the network has
// memory for its response.
#pragma once

#include "broker_core/broker/connections.h"
#include "broker_core/broker/disk_reads.h"
#include "broker_core/broker/node_env.h"
#include "broker_core/broker/replica_set.h"
#include "broker_core/env/event.h"
#include "broker_core/protocol/fetch.h"

#include <optional>
#include <vector>

namespace broker {

/// Fences a request that names another leader epoch than the current one (KIP-320).
protocol::KafkaError epoch_error(std::int32_t asked, Term current);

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

/// A fetch that waits: for new records until its deadline, or for disk reads, leadership proofs
/// and memory, which always come or fail.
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
    std::size_t claimed_bytes = 0;  // for the present attempt and its disk reads
    bool lacks_room = false;        // until RoomFreed
    bool may_need_no_room = false;  // a replica was removed since the last attempt

    [[nodiscard]] bool waits() const {
        return (lacks_room && !may_need_no_room) || reads.in_flight() > 0 || proofs.in_flight() > 0;
    }
};

class Fetches {
public:
    Fetches(const NodeEnv& env, ReplicaSet& replicas, Connections& connections)
        : env_{env}, replicas_{replicas}, connections_{connections} {}

    void on_fetch(Instant now, const ClientRequest& request, const protocol::FetchRequest& fetch);
    /// Answers the parked fetches that wait no longer.
    void serve_parked(Time now);
    void on_room(Time now, const RoomFreed& room);

    // These only take note; the responses leave in serve_parked().
    /// A high watermark, a leadership or the existence of a partition has changed.
    void wake() { is_woken_ = true; }
    void on_entries_read(PartitionId partition, std::vector<wal::EntriesRead>& finished);
    void on_proofs(PartitionId partition, const std::vector<raft::ReadReady>& proofs);
    void on_stepped_down(PartitionId partition);
    void on_replica_removed(PartitionId partition);

    void forget(ConnectionId connection);
    void forget_all() { parked_.clear(); }
    [[nodiscard]] std::size_t parked() const { return parked_.size(); }
    [[nodiscard]] Time next_deadline() const;

private:
    /// Answers the fetch if possible; returns whether it did. last: do not wait for more records.
    bool serve_fetch(Time now, ParkedFetch& fetch, const protocol::FetchRequest& request,
                     bool last);
    /// The same for a parked fetch.
    bool serve_again(Time now, ParkedFetch& fetch);
    /// The fetch goes on waiting: tells its connection what it keeps meanwhile.
    void hold(ParkedFetch& fetch);
    /// Counts the newly committed records. Returns whether another attempt would still find too
    /// few.
    bool still_lacks_records(ParkedFetch& fetch);
    /// The result for the fetch position of a partition; nullopt: a proof of leadership is pending.
    std::optional<protocol::KafkaError> judge_fetch(Time now, ParkedFetch& fetch,
                                                    const protocol::FetchPartition& asked,
                                                    std::optional<PartitionId> partition);
    std::optional<protocol::KafkaError> judge_beyond_end(Time now, ParkedFetch& fetch,
                                                         PartitionId partition);
    /// How much of a partition's available records the response holds.
    enum class Gathered : std::uint8_t {
        all,      // every record up to the high watermark: the fetch may wait for more
        some,     // more records are available (the response is full or a segment ended), or the
                  // partition has an error: the response leaves without waiting
        not_yet,  // a disk read, a leadership proof or memory is pending
    };
    /// room: the maximum size of the whole response in bytes.
    Gathered answer_partition(Time now, ParkedFetch& fetch, const protocol::FetchPartition& asked,
                              std::optional<PartitionId> partition, std::size_t room,
                              protocol::FetchPartitionResponse& part);
    /// limit: size of the whole response in bytes, beyond which nothing is added.
    Gathered gather(ParkedFetch& fetch, Replica& replica, Offset from, std::size_t limit);
    Gathered gather_from_memory(const Replica& replica, LogIndex first, std::size_t limit);
    Gathered gather_from_disk(ParkedFetch& fetch, Replica& replica, LogIndex first,
                              std::size_t limit);
    /// Returns whether the entry fitted.
    bool append_entry(const Replica& replica, LogIndex index, Term term, bool control,
                      ByteSpan payload, std::size_t limit);

    NodeEnv env_;
    ReplicaSet& replicas_;
    Connections& connections_;
    std::vector<ParkedFetch> parked_;
    bool is_woken_ = false;  // a parked fetch may be ready before its deadline
    Bytes batches_;          // scratch: the records of one response
};

}  // namespace broker
