// The events of the stream that checkers subscribe to (event_stream.h).
//
// A checker subscribes to an event by having a public `void on(const TheEvent&)`, which also gets
// the events derived from it. Nodes are numbered from 1, and `now` is the monotonic clock of
// `node`. References are valid during the call. Events come in the order of this file, and those
// about a step before any of its messages leaves. A name in -ing precedes the model's update.
#pragma once

#include "broker_core/broker/node.h"
#include "broker_core/broker/notice.h"
#include "broker_core/protocol/fetch.h"
#include "broker_core/protocol/list_offsets.h"
#include "broker_core/protocol/metadata.h"
#include "broker_core/raft/message.h"
#include "sim/devices/virtual_network.h"
#include "sim/oracle/disk/replica_files.h"
#include "sim/oracle/model/partition_model.h"
#include "sim/rules/report.h"

namespace brokersim {

using broker::Duration;
using broker::Time;
using broker::raft::MessageKind;

/// The base of the events about one partition on one node. Except for answers to clients, none
/// comes once the partition is deleted.
struct AtPartition {
    std::uint32_t node;
    const PartitionModel& model;
    Time now;

    [[nodiscard]] const ReplicaModel& state() const { return model.replicas[node - 1]; }
    [[nodiscard]] const InfoLog& log() const { return state().log; }
    [[nodiscard]] Culprit about(LogIndex index) const { return {node, model.id, index}; }
};

/// The broker and its replica are in their state after the whole step.
struct AtReplica : AtPartition {
    const broker::Node& broker;
    const broker::Replica& replica;

    [[nodiscard]] const broker::raft::Raft& raft() const { return replica.raft(); }
    /// Requires that the replica leads.
    [[nodiscard]] const broker::raft::Leader& leader() const {
        return std::get<broker::raft::Leader>(raft().role());
    }
};

struct AtBroker {
    std::uint32_t node;
    const broker::Node& broker;
    Time now;
};

// Before a step -------------------------------------------------------------------------------

/// A process is about to read its disk.
struct ProcessStarting {
    std::uint32_t node;
    const Unreadable& damage;   // the bytes that it cannot read
    const Unreadable& misread;  // these, and the bytes that one read will get wrong
};

/// A disk operation of the partition has completed.
struct DiskChanged : AtPartition {};

/// A request that needs an answer reaches the broker.
struct RequestArrived : AtBroker {
    std::uint32_t connection;
    RequestTag& request;  // a checker may note in `call` what it needs for the answer
    const broker::RequestReceived* received = nullptr;  // only for a coordinator of groups
};

/// The messages of the node's earlier steps have left.
struct StepBegan : AtBroker {
    Duration timer_overdue;  // a fault has withheld the node's timer for so long
};

/// Any datagram has reached the node, also in its last step.
struct DatagramArrived {
    std::uint32_t node;
    const broker::DatagramReceived& datagram;
    Time now;
};

// The facts of a step, each with the model's update -------------------------------------------

/// The broker has accepted a producer's batch, or knows its fate.
struct AttemptReported {
    std::uint32_t node;
    const broker::Fact& fact;
};

struct SteppingDown : AtPartition {
    Term term;
};

struct Elected : AtReplica {
    Term term;
    LogIndex owed;  // the last committed entry that this leader must hold; 0: none
};

/// The leader has taken a client's batch, and owes its entry.
struct BatchAccepted : AtPartition {};

struct Truncating : AtPartition {
    LogIndex first;
    Term term;
};
struct Truncated : AtPartition {};

/// The node appends entries from `first` on, or has recovered them. EntryAppended follows for each.
struct Appending : AtPartition {
    LogIndex first;
};
/// The entry is the last one of log().
struct EntryAppended : AtReplica {
    bool is_own;  // the node has made it as a leader
    Time wall;    // its wall clock; never: it has recovered the entry
};
struct Appended : AtPartition {};

struct Committing : AtPartition {
    LogIndex commit;
};
/// The node is the first to report this entry of log() as committed.
struct EntryCommitting : AtPartition {
    LogIndex index;
};
/// Does not come for a superseded history.
struct Committed : AtReplica {
    LogIndex commit;
    LogIndex known;       // how far the committed log reached before
    LogIndex end_before;  // of the node's log, before this step
    bool is_first;        // of a leader in its term
};

/// The node takes a leader's snapshot.
struct Installing : AtReplica {};
/// The node has made, received or recovered the snapshot that its log begins with.
struct SnapshotAdopting : AtReplica {};

struct Recovered : AtReplica {
    bool damage_met;  // its disk has given this process wrong or unreadable bytes
};

/// The node applies the entry behind `index`, which deletes the records below `start`.
struct LogStartMoving : AtPartition {
    LogIndex index;
    std::int64_t start;
};

struct ReplicaDeleting : AtPartition {};

// The facts again, when the model has applied all of them ------------------------------------

/// The replica leads, and has accepted an administrator's request.
struct AdminAccepted : AtReplica {
    const broker::AdminRequested& request;
};

/// The replica has appended, truncated, installed a snapshot or recovered.
struct LogChanged : AtReplica {
    const broker::Fact& fact;
};

/// Comes only if the process goes on.
struct LogStartMoved : AtReplica {};

struct SteppedDown : AtReplica {
    const broker::Event& cause;
};

// These three are only about a replica that still leads.
struct BecameLeader : AtReplica {};
struct LeaderAppended : AtReplica {
    const broker::Fact& fact;
    Time wall;
};
struct LeaderReconfigured : AtReplica {
    const Configuration& members;
};

// The input of the step and the state after it, if the process goes on ------------------------

/// A serving replica had a message, a disk completion, a timer or an administrator's request.
struct ReplicaHadInput : AtReplica {};

/// A leader has handled a message of its own term from one of its members.
struct AtReply : AtReplica {
    const broker::raft::Message& reply;

    [[nodiscard]] broker::Member from() const { return {reply.from, reply.from_disk}; }
};
template <MessageKind kind>
struct ReplyHandled : AtReply {};
struct AnyReplyHandled : AtReply {};

/// A replica that does not lead has handled a message.
template <MessageKind kind>
struct MessageHandled : AtReplica {
    const broker::raft::Message& message;
};

/// The timers of a leader may fire in a step of any kind. Does not come while its broker exits or
/// deletes the partition.
struct LeaderStepped : AtReplica {
    bool by_timer;
};

/// A replica of any role took part in the step.
struct ReplicaStepped : AtReplica {};

/// Also comes in the last step of a process.
struct StepHandled : AtBroker {
    const broker::Event& cause;
    Time wall;
    broker::NodeState began_in;
};

/// A leader has replaced committed entries in this step, after a legal loss.
struct HistoryReplaced {
    PartitionId partition;
};

// What leaves a broker ------------------------------------------------------------------------

/// The message may have waited for the disk: state() and log() are those of the moment it leaves.
struct AtMessage : AtPartition {
    const broker::raft::Message& message;
    const broker::raft::Received& content;  // with the entries or the chunk

    [[nodiscard]] broker::Member to() const { return {message.to, message.to_disk}; }
};
template <MessageKind kind>
struct MessageSent : AtMessage {};

/// A datagram is neither a notice nor a message to a broker of the cluster.
struct GarbageSent {
    std::uint32_t node;
};

/// The node tells another broker that the partition was deleted.
struct DeletionReported : AtPartition {};

/// The node tells another broker which voters are out of sync. The partition may not exist.
struct SyncNoticeSent {
    std::uint32_t node;
    const broker::OutOfSync& notice;
    Time now;
};

struct MoveAnnounced {
    std::uint32_t node;
    const broker::Reassignment& notice;
};

/// Any response. payload: without its length.
struct Answered : AtBroker {
    const RequestTag& request;
    ByteSpan payload;
    /// A flaw keeps the events about its parts from coming, or some of them.
    enum class Flaw : std::uint8_t { none, out_of_order, unreadable, wrong_part } flaw;
};

/// One partition of the answer to a produce request, a fetch or a look-up.
struct PartAnswered : AtPartition {
    const broker::Node& broker;
    const RequestTag& whole;    // the request
    const RequestTag& request;  // its part about this partition
    broker::protocol::KafkaError error;
    std::int64_t epoch;  // the broker's term; -1: it does not serve the partition

    /// The earliest term in which the answer may have been made: it may have waited for its turn.
    [[nodiscard]] std::int64_t since() const {
        return request.arrival_epoch < 0 ? epoch : std::min(request.arrival_epoch, epoch);
    }
    /// The node has not noticed that a legal loss has ended the history for which it answers.
    [[nodiscard]] bool is_superseded() const {
        return !model.has_ended && model.is_superseded(since());
    }
    /// The log that the answer must agree with.
    [[nodiscard]] const InfoLog& history() const {
        return is_superseded() ? log() : model.committed;
    }
    /// Whether the node had this batch, and has truncated it while the answer waited.
    [[nodiscard]] bool has_truncated(std::int64_t offset, std::uint32_t batch_crc) const {
        return state().truncated.contains({offset, batch_crc});
    }
    /// The replica, if it has led since before the request arrived; else nullptr.
    [[nodiscard]] const broker::Replica* steady_leader() const {
        const broker::Replica* const replica = broker.replica(model.id);
        bool const has_led = replica != nullptr && replica->leads() && !model.has_ended;
        return has_led && request.arrival_epoch == epoch ? replica : nullptr;
    }
    // Clients had been told these values before the request was made.
    [[nodiscard]] Told shown() const {
        return model.kept({request.watermark_floor, request.floor_epoch});
    }
    [[nodiscard]] Told acknowledged() const {
        return model.kept({request.acked_floor, request.acked_epoch});
    }
};

// The following parts are of a partition that exists, except for ProduceAnswered.
struct ProduceAnswered {
    const PartAnswered& part;
    std::int64_t offset;
};
/// These two come with a fetch or a look-up, unless its history is superseded.
struct WatermarkShown {
    const PartAnswered& part;
    std::int64_t watermark;
};
struct LogStartShown {
    const PartAnswered& part;
    std::int64_t start;
};
struct FetchAnswered {
    const PartAnswered& part;
    const broker::protocol::FetchPartitionResponse& answer;
    std::uint64_t all_bytes;  // of the records in all parts
};
/// Without an error, and of the committed log.
struct LookupAnswered {
    const PartAnswered& part;
    const broker::protocol::ListOffsetsPartitionResponse& answer;
};

/// Follows the parts of an answer to a fetch that has no flaw.
struct FetchEnded : AtBroker {
    const RequestTag& request;
    const broker::protocol::FetchResponse& answer;
    std::uint64_t bytes;
    bool has_error;
};

struct MetadataAnswered : AtBroker {
    const RequestTag& request;
    const broker::protocol::MetadataResponse& answer;
    const broker::protocol::MetadataTopic& topic;
    const broker::protocol::MetadataPartition& named;
    const PartitionModel* model;  // nullptr: the cluster has no such partition
};

struct ConnectionClosing : AtBroker {
    std::uint32_t id;
    const Connection& connection;
};

// Ends ----------------------------------------------------------------------------------------

/// A complete step has answered on this connection, which still works.
struct ConnectionServed {
    const Connection& connection;
};

/// The messages of the step have left, and the process goes on.
struct StepEnded : AtBroker {
    const broker::Event& cause;
};

/// Follows the StepEnded of a step in which the process has removed its replica.
struct ReplicaDeleted {
    std::uint32_t node;
    std::uint32_t incarnation;
    PartitionId partition;
};

/// The broker has read a request of the administrator. broker: nullptr if its process has ended.
struct AdminRequestRead {
    const Connection& connection;
    const broker::Node* broker;
};

/// A client closes a connection on which a request has arrived and is unanswered.
struct ClientGaveUp {
    const Connection& connection;
    const broker::Node& broker;
    Time well_since;  // from then on only the broker could delay an answer; or never
    bool is_idle;     // the broker has no event to handle, and its disk no operation
};

struct StoppedGracefully {
    std::uint32_t node;
};

/// Around the power loss of a disk that has never lied or shown damage.
struct HonestPowerLoss {
    std::uint32_t node;
    bool is_over;
};

/// The node has an empty disk, and so it has not voted yet.
struct DiskEmptied {
    std::uint32_t node;
};

/// The node's memory is gone. A DiskChanged for each partition precedes this.
struct ProcessEnded {
    std::uint32_t node;
};

/// The faults are over, and the time to settle too.
struct ReplicaSettled : AtReplica {
    std::optional<Time> wall;  // nothing: the replica may still be stuck or delayed
};
/// The broker has been idle and free of faults for a while.
struct BrokerSettled : AtBroker {};

/// A long run moves old entries from memory to this file.
struct MemorySpilled {
    SpillFile& file;
};

}  // namespace brokersim
