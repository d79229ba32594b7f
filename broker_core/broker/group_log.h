// The log of committed offsets. The broker that leads the partition of `__consumer_offsets` serves
// every consumer group. The table of offsets is what the committed records of that partition add up
// to, so a new leader reads the log first, and until then tells clients to wait. From then on it
// applies each batch in the step that commits it, so every request sees all acknowledged offsets.
// The same log has the generations of the groups (generation_table.h).
// Their changes are appended before any later commit or deletion: a coordinator that has such a
// record also knows which members had gone by then, and refuses their commits.
//
// The log does not grow without bound: once most of its records are superseded, the leader appends
// the whole table again (offset_rewrite.h) and then deletes everything before that.
#pragma once

#include "broker_core/broker/connections.h"
#include "broker_core/broker/disk_reads.h"
#include "broker_core/broker/node_env.h"
#include "broker_core/broker/replica_set.h"
#include "broker_core/groups/coordinator.h"
#include "broker_core/groups/offset_rewrite.h"

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace broker {

/// The connection that parts of produce requests name if the batch holds committed offsets: their
/// slot is then the number of the commit.
inline constexpr ConnectionId offset_commits{UINT64_MAX};

class GroupLog {
public:
    GroupLog(const NodeEnv& env, ReplicaSet& replicas, Connections& connections)
        : env_{env}, replicas_{replicas}, connections_{connections} {}

    /// Why this broker serves no group now; none: it does.
    [[nodiscard]] protocol::KafkaError error() const;
    /// nullptr unless error() == none.
    [[nodiscard]] const groups::Coordinator* serving() const {
        return leadership_ && leadership_->loaded ? &leadership_->coordinator : nullptr;
    }

    // These require error() == none.
    [[nodiscard]] groups::Coordinator& coordinator();
    /// The partitions for which each named group has an offset, in the table or in a pending batch.
    using PartitionsOfGroups = std::map<std::string_view, std::set<groups::TopicPartition>>;
    [[nodiscard]] PartitionsOfGroups partitions_of(const std::set<std::string_view>& names) const;
    /// Sends the coordinator's answers to requests that waited.
    void send_answers();
    [[nodiscard]] bool takes_offsets() const;

    /// A request that waits for the log, with both response frames that it can get.
    struct Commit {
        groups::Caller caller;
        Bytes stored;
        Bytes unknown;  // whether it is stored
    };
    // These also require takes_offsets(), and at least one record to append.
    void store_offsets(Instant now, std::vector<Bytes> batches, Commit commit);
    /// Appends the changes of generations that the request has made.
    void store_changes(Instant now, Commit commit);
    /// Deletes empty groups: these offsets, and the last generation of each. Without any, the
    /// answer still waits for a record, so that a deposed coordinator does not give it.
    void delete_groups(Instant now, const PartitionsOfGroups& deleted, Commit commit);

    /// Whether this broker leads, and its table may still lack the offsets that an earlier request
    /// on the caller's connection commits.
    [[nodiscard]] bool is_behind(const groups::Caller& caller) const;
    /// Follows the leadership, loads and rewrites the log, and expires members and offsets. Call in
    /// each step if there is an offsets partition.
    void tend(Instant now);
    enum class Stored : std::uint8_t { yes, unknown };
    /// number: the slot of a part whose connection is offset_commits.
    void on_offsets_stored(std::uint64_t number, Stored stored);
    void on_entries_read(PartitionId partition, std::vector<wal::EntriesRead>& finished);
    void forget(ConnectionId connection);
    [[nodiscard]] Time next_deadline() const;

private:
    /// Serves the groups during one term of this broker's leadership.
    struct Coordination {
        Coordination(const NodeEnv& env, Term of, LogIndex first);

        groups::Coordinator coordinator;
        Term term;
        LogIndex next;        // the first entry that is not loaded yet
        DiskReads reads;      // of entries that memory no longer holds
        bool loaded = false;  // whether every entry before this term is applied
        /// The batches that this leader has appended. Its log may drop a payload in the step that
        /// commits it.
        std::deque<groups::PendingBatch> pending;
        std::uint64_t log_bytes = 0;  // of the batches applied since the last rewrite began
        struct Rewrite {
            groups::OffsetRewrite copy;
            Offset begin;   // the records from here on stay
            LogIndex last;  // the next portion, or the deletion, waits for its commit
            bool has_generations = false;  // they are appended again, too
        };
        std::optional<Rewrite> rewrite;
        struct Append {
            LogIndex last;
            std::uint64_t revision = 0;  // of the coordinator, which these entries store
            Time at;
        };
        std::deque<Append> appends;  // the uncommitted ones
        /// The log is so far behind that a further record might time out too. Retries would then
        /// add records faster than it commits them, and no request would ever succeed again.
        bool is_congested = false;
        LogIndex expiry_awaits;  // the commit of this entry
        bool may_expire = false;
    };

    /// nullptr unless this broker leads the offsets partition.
    [[nodiscard]] Replica* leader() const;
    [[nodiscard]] bool takes_records(const Replica& replica) const;
    bool load_offsets(Replica& replica);  // returns whether it has reached the commit index
    void apply_offsets(ByteSpan batch);
    void maybe_rewrite_offsets(Instant now, Replica& replica);
    void maybe_expire(Instant now, const Replica& replica);
    /// Appends the changes of generations, if the log takes records now.
    void store_generations(Instant now, Replica& replica);
    /// Appends batches, and then the changes of generations: a failover may keep only the first
    /// batches, and no generation must go before its offsets. The last one answers `commit`.
    void append(Instant now, std::vector<Bytes> batches, std::optional<Commit> commit = {});

    NodeEnv env_;
    ReplicaSet& replicas_;
    Connections& connections_;
    std::optional<Coordination> leadership_;  // nullopt: another broker serves the groups
    std::map<std::uint64_t, Commit> commits_;
    std::uint64_t last_commit_ = 0;     // its number
    std::vector<ConnectionId> closed_;  // in this step
};

}  // namespace broker
