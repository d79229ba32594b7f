// ListOffsets: the first and last offset of a partition, and the offset for a timestamp.
//
// A leader first proves that it still leads (Raft thesis 6.4), so that one that was replaced
// without noticing returns no outdated offset.
#pragma once

#include "broker_core/broker/connections.h"
#include "broker_core/broker/disk_reads.h"
#include "broker_core/broker/node_env.h"
#include "broker_core/broker/replica_set.h"
#include "broker_core/protocol/list_offsets.h"

#include <optional>
#include <set>
#include <vector>

namespace broker {

class OffsetLookups {
public:
    OffsetLookups(const NodeEnv& env, ReplicaSet& replicas, Connections& connections)
        : env_{env}, replicas_{replicas}, connections_{connections} {}

    void on_list_offsets(Instant now, const ClientRequest& request,
                         const protocol::ListOffsetsRequest& list);
    /// Answers the parked requests that wait no longer; all of them if the node stops.
    void serve_parked();

    // Each of these ends with serve_parked().
    void on_entries_read(PartitionId partition, std::vector<wal::EntriesRead>& finished);
    void on_proofs(const std::vector<raft::ReadReady>& proofs);
    void on_stepped_down(PartitionId partition);
    void on_replica_removed(PartitionId partition);

    void forget(ConnectionId connection);
    void forget_all() { parked_.clear(); }

private:
    /// A request that may have to wait for leadership proofs or for the disk.
    struct Lookup {
        ConnectionId connection;
        std::uint64_t slot = 0;
        Bytes request;  // the body, decoded again for each attempt
        std::int16_t version = 0;
        std::set<std::uint64_t> proofs;  // the numbers of those in flight
        bool lost = false;               // a proof failed
        std::size_t opened_bytes = 0;    // of records, in the present attempt
        DiskReads reads;

        [[nodiscard]] bool waits() const { return !proofs.empty() || reads.in_flight() > 0; }
    };

    /// Answers the request if possible; returns whether it did.
    bool serve_list_offsets(Lookup& lookup, const protocol::ListOffsetsRequest& list);
    /// The first readable record with a timestamp >= `timestamp_ms`; offset -1 if there is none.
    /// nullopt: a disk read is pending.
    std::optional<partition::TimedOffset> find_by_time(Lookup& lookup, Replica& replica,
                                                       std::int64_t timestamp_ms);

    NodeEnv env_;
    ReplicaSet& replicas_;
    Connections& connections_;
    std::vector<Lookup> parked_;
};

}  // namespace broker
