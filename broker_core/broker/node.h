// The node: the whole broker of one machine as one object. Events in, effects out, in one order.
//
// step(now, event) runs to completion and submits effects through Disk and Network; completions
// come back as events. The node has no threads, callbacks, sleeps or clocks, so the same object
// runs under the simulator and on a real machine. A host constructs a node, boots it, feeds it
// events, wakes it at next_deadline(), and destroys it: a crash is a destructor call.
#pragma once

#include "broker_core/base/probes.h"
#include "broker_core/base/tuning.h"
#include "broker_core/broker/connections.h"
#include "broker_core/broker/deadlines.h"
#include "broker_core/broker/fact.h"
#include "broker_core/broker/leader_notice.h"
#include "broker_core/broker/metrics.h"
#include "broker_core/broker/outcome.h"
#include "broker_core/broker/overtake_guard.h"
#include "broker_core/broker/parked_requests.h"
#include "broker_core/broker/partition_set.h"
#include "broker_core/broker/reassignment.h"
#include "broker_core/broker/replica.h"
#include "broker_core/broker/sync_notice.h"
#include "broker_core/broker/tombstone.h"
#include "broker_core/broker/topics.h"
#include "broker_core/env/disk.h"
#include "broker_core/env/event.h"
#include "broker_core/env/instant.h"
#include "broker_core/env/network.h"
#include "broker_core/groups/group.h"
#include "broker_core/partition/time_lookup.h"
#include "broker_core/protocol/fetch.h"
#include "broker_core/protocol/frame.h"
#include "broker_core/protocol/list_offsets.h"
#include "broker_core/protocol/produce.h"
#include "broker_core/protocol/reassignments.h"

#include <algorithm>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace broker {

namespace groups {
class Coordinator;
}

/// Where clients reach a broker.
struct Address {
    std::string host;
    std::uint16_t port = 9092;
};

struct NodeConfig {
    wal::DiskIdentity identity;
    const Topics* topics = nullptr;  // outlives the node
    Tuning tuning;
    std::uint64_t seed = 0;          // of every random choice of this incarnation
    std::vector<Address> brokers{};  // by id - 1; missing ones are named n1, n2, ..
    /// nullptr: compressed records are not validated, and look-ups by time find their whole batch.
    partition::Decompressor decompressor = nullptr;
    PartitionId first_fresh = none_fresh;  // of a disk that replaced a lost one: present_disk.h
    /// The partitions that the manifest on the disk lists (server/manifest.h). Only those serve.
    /// Outlives the node. nullptr: the host keeps no manifest, and all serve.
    const std::set<PartitionId>* listed = nullptr;
};

/// The states of a graceful stop, in order; shutdown.cpp describes each.
enum class NodeState : std::uint8_t {
    running,
    stopping,      // rejects new requests
    draining,      // answers the requests already admitted
    final_commit,  // writes and syncs every composed frame
    handover,      // transfers the partitions it leads to other brokers
    syncing,       // accepts no more input; syncs the rest and writes the clean-shutdown marks
    closed,        // stopped on request; clean() tells whether everything was synced
    failed,        // the disk reported an error: stopped at once (fail-stop)
};

class Node {
public:
    /// The references must outlive the node.
    Node(NodeConfig config, Disk& disk, Network& network);
    Node(const Node&) = delete;
    Node& operator=(const Node&) = delete;
    ~Node();

    /// Starts recovery. Each partition is served once everything it recovered is durable again.
    /// Returns the recovery report of each partition. Errors: damaged, foreign, io_error: this
    /// incarnation ended before it served anything.
    Result<std::vector<wal::RecoveryReport>> boot();
    /// The same, but calls `on_read` after each log. A log holds a copy of its tail in memory until
    /// the disk has synced it, so `on_read` may step the node with DiskDone events, and no others.
    /// It must return an error if that ends the node; an error ends the boot.
    Result<void> boot_each(const std::function<Result<void>(const wal::RecoveryReport&)>& on_read);

    void step(Instant now, const Event& event);

    /// A step without an event, in which the replicas of newly listed partitions begin to serve.
    void serve_listed(Instant now, std::span<const PartitionId> partitions);

    /// A step without an event, in which the node stops at once, as after an error of its disk.
    void halt(Instant now);
    /// When to send DeadlineReached; Time::never() if no deadline is pending.
    [[nodiscard]] Time next_deadline() const;

    /// What the last step changed.
    [[nodiscard]] const std::vector<Fact>& facts() const { return facts_; }
    /// The partitions whose replicas took part in the last step, without duplicates.
    [[nodiscard]] std::span<const PartitionId> stepped() const { return stepped_.list(); }
    [[nodiscard]] const Probes& probes() const { return probes_; }
    [[nodiscard]] NodeState state() const { return state_; }
    /// Whether the host may accept new client connections.
    [[nodiscard]] bool accepting() const { return state_ == NodeState::running; }
    [[nodiscard]] bool over() const {
        return state_ == NodeState::closed || state_ == NodeState::failed;
    }
    /// After closed: whether everything was answered and synced within the grace period.
    [[nodiscard]] bool clean() const { return clean_; }
    [[nodiscard]] bool serving() const;
    /// nullptr if this broker holds no replica of the partition.
    [[nodiscard]] const Replica* replica(PartitionId partition) const {
        return replicas_[partition.value()].get();
    }
    /// As far as this broker knows, whether it holds a replica or not; 0: unknown.
    [[nodiscard]] BrokerId leader_of(PartitionId partition, Time now) const {
        return leadership_of(partition, now).leader;
    }
    /// What this broker tells clients of a partition; each list is ascending.
    struct Placement {
        BrokerId leader;  // 0: unknown
        std::vector<BrokerId> voters;
        std::vector<BrokerId> in_sync;
        std::vector<BrokerId> moves_to;  // empty: no reassignment is under way
    };
    [[nodiscard]] Placement placement_of(PartitionId partition, Time now) const;
    [[nodiscard]] std::uint64_t admitted_bytes() const { return admitted_bytes_; }
    [[nodiscard]] NodeMetrics metrics() const;

private:
    void on_datagram(Time now, const DatagramReceived& event);
    void on_request(Instant now, const RequestReceived& event);
    void on_disk_done(Time now, const DiskDone& done);
    void on_deadline(Time now);
    void begin_step();
    void finish_step(Instant now);
    /// Ends the step of every replica that took part, and delivers its output.
    void finish_replicas(Instant now);
    void deliver(Replica& replica);
    /// Records that the replica takes part in this step, so that finish_replicas() ends its step.
    Replica& touch(PartitionId partition) {
        touched_.insert(partition);
        stepped_.insert(partition);
        return *replicas_[partition.value()];
    }
    void fail_stop(Time now);

    // produce.cpp
    void on_produce(Instant now, ConnectionId connection, const protocol::RequestFrame& request,
                    ByteSpan frame);
    /// deadline: of the answer. refusal: if set, rejects every part with this outcome instead of
    /// appending it.
    void produce_request(Instant now, ConnectionId connection,
                         const protocol::RequestHeader& header,
                         const protocol::ProduceRequest& produce, Time deadline,
                         std::optional<Outcome> refusal = std::nullopt);
    /// Returns why the batch is rejected; nullopt: it is in the log, and the log will answer.
    std::optional<Outcome> produce_part(Instant now, PartitionId partition, ByteSpan records,
                                        Replica::Acks acks, const wal::ProducePart& part,
                                        Time deadline, partition::DecompressionBudget& budget);
    /// The first readable record of a partition that is led here; -1: not known yet.
    [[nodiscard]] Offset known_log_start(PartitionId partition) const;
    void acknowledge(const Replica& replica, const wal::Reply& reply);
    void end_part(const wal::ProducePart& part, Outcome outcome, const BatchOffsets& place = {});
    // admission.cpp
    enum class Shortage : std::uint8_t { admission, memory, uncommitted, log_queue };
    enum class Queue : std::uint8_t { free, others_first };  // first come, first served
    [[nodiscard]] Demand demand_of(PartitionId partition, std::size_t batch_bytes) const;
    [[nodiscard]] Demand demand_of(const protocol::ProduceRequest& produce) const;
    void update_demand(WaitingProduce& waiting) const;
    /// The limit that makes the request wait; nullopt if no part of it can be appended anyway.
    [[nodiscard]] std::optional<Shortage> shortage(const Demand& demand, Queue queue) const;
    void wait_for_room(Time now, ConnectionId connection, const protocol::ProduceRequest& produce,
                       ByteSpan frame, Shortage shortage);
    /// How long the client waits for the response, at most broker.request_timeout.
    [[nodiscard]] Duration timeout_of(const protocol::ProduceRequest& produce) const;
    void serve_waiting(Instant now);
    // fetch.cpp
    /// Fences a request that names another leader epoch than the current one (KIP-320).
    static protocol::KafkaError epoch_error(std::int32_t asked, Term current);
    void on_fetch(Time now, ConnectionId connection, const protocol::RequestFrame& request);
    /// Answers the fetch if possible; returns whether it did. last: do not wait for more records.
    bool serve_fetch(Time now, ParkedFetch& fetch, const protocol::FetchRequest& request,
                     bool last);
    /// Counts the newly committed records. Returns whether another attempt would still find too
    /// few.
    bool still_lacks_records(ParkedFetch& fetch);
    void serve_parked(Time now);
    /// Returns about max_bytes of entries from `first` on, of which memory holds only the batch
    /// headers; nullptr: the read is in flight.
    const std::vector<wal::RecoveredEntry>* read_from_disk(DiskReads& reads, Replica& replica,
                                                           LogIndex first, std::uint64_t max_bytes);
    void on_entries_read(PartitionId partition, std::vector<wal::EntriesRead>& finished);
    /// Requests stop waiting for the files of a partition that this node has lost or deleted.
    void abandon_disk_reads(PartitionId partition);
    void on_fetch_proof(PartitionId partition, const raft::ReadReady& ready);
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
        not_yet,  // a disk read or a leadership proof is pending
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
    // admin.cpp
    void on_api_versions(ConnectionId connection, const protocol::RequestFrame& request);
    void on_init_producer_id(ConnectionId connection, const protocol::RequestFrame& request);
    // metadata.cpp
    void on_metadata(ConnectionId connection, const protocol::RequestFrame& request);
    void serve_due_metadata(Time now);
    [[nodiscard]] Bytes metadata_frame(Time now, const Slot& slot) const;
    // topic_requests.cpp
    void on_create_topics(Time now, ConnectionId connection, const protocol::RequestFrame& request);
    void on_delete_topics(Time now, ConnectionId connection, const protocol::RequestFrame& request);
    void on_create_partitions(Time now, ConnectionId connection,
                              const protocol::RequestFrame& request);
    void on_describe_configs(Time now, ConnectionId connection,
                             const protocol::RequestFrame& request);
    // leaders.cpp
    struct Leadership {
        BrokerId leader;               // 0: unknown
        std::vector<BrokerId> voters;  // as far as this broker knows
        Term term;                     // of the leader
    };
    void maybe_send_leader_notices(Time now);
    void send_leader_notices(std::span<const PartitionId> partitions);
    void announce_leaders(Time now);
    void on_leader_notice(Time now, const DatagramReceived& event);
    [[nodiscard]] Leadership leadership_of(PartitionId partition, Time now) const;
    // in_sync.cpp
    /// The voters that a client may count on, as far as this broker can vouch for them.
    [[nodiscard]] std::vector<BrokerId> in_sync_replicas(PartitionId partition,
                                                         const Leadership& leadership,
                                                         Time now) const;
    /// The voters that are out of sync with a replica that leads.
    [[nodiscard]] std::vector<SyncNotices::Told> out_of_sync(const Replica& led, Time now) const;
    void maybe_send_sync_notices(Time now);
    void send_sync_notices(Time now);
    void on_sync_notice(Time now, const DatagramReceived& event);
    // members.cpp
    /// nullopt: the members are as they should be, or cannot change yet.
    [[nodiscard]] std::optional<ChangeMembers> wanted_members(Time now,
                                                              const Replica& replica) const;
    /// Changes the members to those; returns whether that began, or goes on. Requires that this
    /// node leads the partition.
    bool pursue_members(Time now, const Replica& replica);
    // reassign.cpp
    /// The change of a partition's replicas that is under way; each list is ascending.
    struct Reassigning {
        std::vector<BrokerId> replicas;  // present and coming ones
        std::vector<BrokerId> adding;
        std::vector<BrokerId> removing;

        [[nodiscard]] bool is_under_way() const { return !adding.empty() || !removing.empty(); }
    };
    [[nodiscard]] Reassigning reassigning(PartitionId partition, Time now) const;
    /// From now on, the brokers want the partition to be on these, ascending. Errors: busy: it has
    /// no leader, or this broker is catching up; invalid: one of them cannot hold it.
    Result<void> wish_for(Instant now, PartitionId partition, const std::vector<BrokerId>& to);
    enum class ReplicaCount : std::uint8_t { stays, may_change };
    protocol::ReassignedPartitionResult reassign(Instant now, std::string_view topic,
                                                 const protocol::ReassignedPartition& asked,
                                                 ReplicaCount count);
    void on_alter_reassignments(Instant now, ConnectionId connection,
                                const protocol::RequestFrame& request);
    void on_list_reassignments(Time now, ConnectionId connection,
                               const protocol::RequestFrame& request);
    [[nodiscard]] Duration wish_lasts() const;
    void on_reassignment_notice(Time now, const DatagramReceived& event);
    /// Repeats the wishes that this broker has to, and pursues those for partitions that it leads.
    void tend_reassignments(Time now);
    void send_to_others(const Bytes& datagram);
    /// When the next notice about disks or reassignments is due.
    [[nodiscard]] Time next_notice_deadline() const {
        return reassignments_.empty() ? next_disk_notice_
                                      : std::min(next_disk_notice_, next_reassignment_notice_);
    }
    // new_disk.cpp
    void maybe_send_disk_notice(Time now);
    void on_disk_notice(Time now, const DatagramReceived& event);
    // reads.cpp
    void on_list_offsets(Time now, ConnectionId connection, const protocol::RequestFrame& request);
    /// Answers the request if possible; returns whether it did.
    bool serve_list_offsets(ParkedRead& read, const protocol::ListOffsetsRequest& list);
    /// The first readable record with a timestamp >= `timestamp_ms`; offset -1 if there is none.
    /// nullopt: a disk read is pending.
    std::optional<partition::TimedOffset> find_by_time(ParkedRead& read, Replica& replica,
                                                       std::int64_t timestamp_ms);
    void on_reads(PartitionId partition, const std::vector<raft::ReadReady>& reads);
    void serve_parked_reads();
    // group_requests.cpp
    void on_find_coordinator(Time now, ConnectionId connection,
                             const protocol::RequestFrame& request);
    void on_join_group(Time now, ConnectionId connection, const protocol::RequestFrame& request);
    void on_sync_group(Time now, ConnectionId connection, const protocol::RequestFrame& request);
    void on_heartbeat(Time now, ConnectionId connection, const protocol::RequestFrame& request);
    void on_leave_group(Time now, ConnectionId connection, const protocol::RequestFrame& request);
    void on_offset_commit(Instant now, ConnectionId connection,
                          const protocol::RequestFrame& request);
    void on_offset_fetch(Time now, ConnectionId connection, const protocol::RequestFrame& request);
    bool serve_offset_fetch(const ParkedRead& read);
    void on_list_groups(ConnectionId connection, const protocol::RequestFrame& request);
    void on_describe_groups(ConnectionId connection, const protocol::RequestFrame& request);
    void on_delete_groups(Instant now, ConnectionId connection,
                          const protocol::RequestFrame& request);
    /// Why this broker serves no group now; none: it does.
    [[nodiscard]] protocol::KafkaError group_error() const;
    groups::Coordinator& coordinator();  // requires group_error() == none
    /// Sends the answers to requests of groups that waited.
    void answer_groups(Time now);
    [[nodiscard]] bool takes_offsets(const Replica& replica) const;
    /// Appends batches of offsets, at least one. Of the two response frames the caller gets
    /// `stored` once all are committed, or `unknown` if this broker cannot tell.
    void store_offsets(Instant now, const groups::Caller& caller, const std::vector<Bytes>& batches,
                       Bytes stored, Bytes unknown);
    // group_log.cpp
    struct GroupService;
    void tend_groups(Instant now);
    bool load_offsets(Replica& replica);  // returns whether it has reached the commit index
    void apply_offsets(ByteSpan batch);
    void take_group_read(PartitionId partition, wal::EntriesRead& entries);
    void maybe_rewrite_offsets(Instant now, Replica& replica);
    void store_generations(Instant now, Replica& replica);
    void append_offsets(Instant now, Replica& replica, ByteSpan batch, Replica::Acks acks,
                        const wal::ProducePart& part);
    enum class Stored : std::uint8_t { yes, unknown };
    void on_offsets_stored(std::uint64_t number, Stored stored);
    void forget_group_requests(ConnectionId connection);
    [[nodiscard]] Time next_group_deadline() const;
    // administration.cpp
    void on_admin(Instant now, const AdminRequested& request);
    // existence.cpp
    /// The partition of that topic and index; nullopt if this broker does not know that it exists.
    [[nodiscard]] std::optional<PartitionId> find(std::string_view topic, std::int32_t index) const;
    [[nodiscard]] bool exists(PartitionId partition) const;  // as far as this broker knows
    /// Whether this broker knows any partition of the topic, be it from the notice of a leader.
    [[nodiscard]] bool exists(const TopicConfig& topic, Time now) const;
    /// nullptr unless it exists in that sense.
    [[nodiscard]] const TopicConfig* existing_topic(std::string_view name, Time now) const;
    [[nodiscard]] bool may_hold(PartitionId partition) const;
    /// Restores the result of earlier creations and deletions from the files on the disk: created
    /// partitions get a replica again, deleted ones get none.
    void restore_partitions();
    /// Divides shared_memory_bytes among the present replicas.
    void share_memory();
    /// Creates a replica with an empty log, unless there is one. Errors: invalid if other brokers
    /// hold the partition or it was deleted; and those of Replica::boot().
    Result<void> create(PartitionId partition);
    /// Whether this broker knows that the partition was deleted.
    [[nodiscard]] bool is_deleted(PartitionId partition) const {
        return !tombstones_.empty() && has_tombstone(partition);
    }
    [[nodiscard]] bool has_tombstone(PartitionId partition) const;
    /// Writes the deletion mark of a deleted partition; its replica ends when the mark is durable.
    void mark_deleted(PartitionId partition);
    void on_deletion_notice(PartitionId partition);
    void on_disk_done_of_deleted(Time now, const DiskDone& done);
    void end_replica(PartitionId partition);
    void announce_deletions(Time now);
    /// Retries deletion marks and repeats deletion notices that are due.
    void retry_deletions(Time now);
    [[nodiscard]] Time next_deletion_deadline() const;
    // shutdown.cpp
    void on_stop(Time now);
    void advance_shutdown(Time now);
    void begin_final_commit();
    [[nodiscard]] bool finally_committed();
    void begin_handover(Time now);
    [[nodiscard]] bool handed_over();
    void begin_syncing();
    bool marked();
    void close(bool clean);

    static void count_log(const wal::Wal& log, NodeMetrics& metrics);

    template <class Response>
    void answer(ConnectionId connection, const protocol::RequestHeader& header,
                const Response& response);
    /// The same for a request that was given its slot when it arrived.
    template <class Response>
    void answer_slot(ConnectionId connection, std::uint64_t slot, const Response& response);
    template <class Response>
    static Bytes frame_of(const protocol::RequestHeader& header, const Response& response);
    groups::Caller open_slot(ConnectionId connection, const protocol::RequestHeader& header);
    void drop_connection(ConnectionId connection);
    void close_connections();
    void forget_requests(ConnectionId connection);
    [[nodiscard]] Replica* leading(PartitionId partition);

    NodeConfig config_;
    /// As configured; share_memory() lowers the value in config_.
    std::uint64_t hot_buffer_max_ = config_.tuning.broker.hot_buffer_bytes;
    const Topics& topics_;
    Network& network_;
    Probes probes_;
    std::vector<Fact> facts_;
    ReplicaEnv env_;
    /// By partition id; nullptr: this broker holds no replica, or the partition does not exist.
    std::vector<std::unique_ptr<Replica>> replicas_;
    std::deque<Tombstone> tombstones_;  // one for each deleted partition, kept forever
    Time announce_at_ = Time::never();
    HeardLeaders heard_leaders_;
    Time next_notice_;  // not before
    SyncNotices sync_notices_;
    Time next_disk_notice_ = Time::never();      // never: the cluster was formed with this disk
    std::map<BrokerId, HeardDisk> heard_disks_;  // of brokers that are not on their first one
    Reassignments reassignments_;
    Time next_reassignment_notice_;  // not before
    NodeMetrics past_;               // counters of destroyed replicas
    PartitionSet touched_;           // in this step and not yet finished
    PartitionSet stepped_;
    Deadlines deadlines_;  // only touched replicas change theirs
    Connections connections_;
    OvertakeGuard overtake_guard_;
    std::vector<ParkedFetch> parked_;
    std::vector<WaitingProduce> waiting_;  // in order of arrival
    std::vector<ParkedRead> parked_reads_;
    std::unique_ptr<GroupService> groups_;  // nullptr: no topic holds committed offsets
    std::uint64_t reads_ = 0;               // leadership confirmations requested so far
    bool look_at_parked_ = false;
    Bytes batches_;  // scratch: the records of one fetch response
    std::uint64_t admitted_bytes_ = 0;
    std::uint64_t memory_bytes_ = UINT64_MAX;  // limit set by the machine
    std::uint32_t producer_ids_ = 0;

    NodeState state_ = NodeState::running;
    Time shutdown_deadline_ = Time::never();
    Time handover_deadline_ = Time::never();
    std::vector<PartitionId> offered_;  // partitions offered to another broker
    std::size_t awaited_ = 0;         // the place in replicas_ or offered_ that the stop waits for
    std::set<PartitionId> unmarked_;  // while syncing: their clean-shutdown mark is not durable
    bool clean_ = false;
};

template <class Response>
Bytes Node::frame_of(const protocol::RequestHeader& header, const Response& response) {
    Bytes frame;
    protocol::append_response(frame, header.correlation_id, response, header.api_version);
    return frame;
}

template <class Response>
void Node::answer(ConnectionId connection, const protocol::RequestHeader& header,
                  const Response& response) {
    groups::Caller const caller = open_slot(connection, header);
    connections_.answer(connection, caller.slot, frame_of(header, response));
}

template <class Response>
void Node::answer_slot(ConnectionId connection, std::uint64_t slot, const Response& response) {
    if (const Slot* const open = connections_.find(connection, slot)) {
        Bytes frame;
        protocol::append_response(frame, open->correlation_id, response, open->api_version);
        connections_.answer(connection, slot, std::move(frame));
    }
}

}  // namespace broker
