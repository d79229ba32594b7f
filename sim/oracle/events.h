// The events of the stream that checkers subscribe to (event_stream.h).
//
// A checker subscribes to an event by having a public `void on(const TheEvent&)`. Nodes are
// numbered from 1, and `now` is the monotonic clock of `node`. The references are valid during the
// call. Events come in the order of this file, unless they say otherwise. Those about a step come
// when the broker has made it, and before any of its messages leaves.
#pragma once

#include "broker_core/broker/node.h"
#include "broker_core/broker/notice.h"
#include "broker_core/protocol/metadata.h"
#include "broker_core/raft/message.h"
#include "sim/devices/connection.h"
#include "sim/oracle/invariants/response_summary.h"

#include <cstdint>
#include <optional>

namespace brokersim {

using broker::raft::MessageKind;

/// A produce, fetch, metadata or look-up request reaches the broker, whose step is yet to begin.
struct RequestArrived {
    std::uint32_t node;
    std::uint32_t connection;
    const RequestTag& request;
};

// Before ClusterLog follows the step ----------------------------------------------------------

/// The messages of the node's earlier steps have left.
struct StepBegan {
    std::uint32_t node;
    const broker::Node& broker;
};
/// A fault has withheld the node's timer for so long.
struct TimerOverdue {
    std::uint32_t node;
    broker::Duration by;
};
/// The node ends a leadership in this step.
struct SteppingDown {
    std::uint32_t node;
    const broker::Fact& fact;
};

// The facts that the step reports -------------------------------------------------------------

/// The broker knows whether it has appended a batch of a producer.
struct FateSettled {
    const broker::Fact& fact;
};
/// The replica has appended, truncated, installed a snapshot or recovered. Its partition exists.
struct LogChanged {
    std::uint32_t node;
    const broker::Replica& replica;
    const broker::Fact& fact;
};
/// The replica, whose broker goes on running, has applied a deletion of records.
struct LogStartMoved {
    std::uint32_t node;
    const broker::Replica& replica;
};
struct SteppedDown {
    std::uint32_t node;
    const broker::Replica& replica;
    const broker::Event& cause;
};

// These are only about a replica that still leads after the step.

struct BecameLeader {
    std::uint32_t node;
    const broker::Replica& leader;
    broker::Time now;
};
/// The leader has taken the batch of a client as this entry, and its broker goes on running.
struct BatchAccepted {
    std::uint32_t node;
    const broker::Replica& leader;
    broker::LogIndex index;
};
struct LeaderAppended {
    std::uint32_t node;
    const broker::Replica& leader;
    const broker::Fact& fact;
    broker::Time now;
};
/// The appended entries hold a configuration. ClusterLog does not follow a deleted partition, so
/// any append may do so there, and `members` is then nullptr.
struct LeaderReconfigured {
    std::uint32_t node;
    const broker::Replica& leader;
    const broker::raft::Configuration* members;
    broker::Time now;
};
/// Precedes the other facts of the step, which it may have caused.
struct AdminAccepted {
    std::uint32_t node;
    const broker::Replica& leader;
    const broker::AdminRequested& request;
};
struct LeaderCompacted {
    std::uint32_t node;
    const broker::Replica& leader;
    broker::Time now;
};

// The input of the step -----------------------------------------------------------------------

/// Any datagram has reached the node, also in its last step. Precedes the facts of the step.
struct DatagramArrived {
    std::uint32_t node;
    const broker::DatagramReceived& datagram;
    broker::Time now;
};

// The following events come only if the process goes on.

/// The replica had a message, a disk completion, a timer or an administrator's request.
struct ReplicaHadInput {
    std::uint32_t node;
    const broker::Replica& replica;
};
/// A leader has handled a message of its own term from one of its members.
struct AnyReplyHandled {
    std::uint32_t node;
    const broker::Replica& leader;
    const broker::raft::Message& reply;
    broker::Time now;
};
template <MessageKind kind>
struct ReplyHandled : AnyReplyHandled {};
/// A leader has handled a message of an earlier term, which must change nothing.
struct StaleReply {
    std::uint32_t node;
    const broker::Replica& leader;
    const broker::raft::Message& reply;
};
/// A replica that does not lead has handled a message.
template <MessageKind kind>
struct MessageHandled {
    std::uint32_t node;
    const broker::Replica& replica;
    const broker::raft::Received& received;
    broker::Time now;
};

// The state after the step --------------------------------------------------------------------

/// The timers of a leader may fire in a step of any kind. Does not come while its broker exits or
/// deletes the partition.
struct LeaderStepped {
    std::uint32_t node;
    const broker::Replica& leader;
};
/// The input of that step was the timer.
struct LeaderTimerFired {
    std::uint32_t node;
    const broker::Replica& leader;
    broker::Time now;
};
/// The partition took part in the step. Its replica may be gone.
struct PartitionStepped {
    std::uint32_t node;
    const broker::Node& broker;
    broker::PartitionId partition;
    broker::Time now;
};

// What leaves a broker ------------------------------------------------------------------------

struct AnyMessageSent {
    std::uint32_t node;
    broker::PartitionId partition;
    const broker::raft::Message& message;
    broker::Time now;
};
template <MessageKind kind>
struct MessageSent : AnyMessageSent {};
/// Follows the MessageSent of an append or a chunk of a snapshot.
struct PayloadSent {
    broker::PartitionId partition;
    const broker::raft::Received& sent;
};
/// A datagram is neither a notice nor a message to a broker of the cluster.
struct GarbageSent {
    std::uint32_t node;
};
/// The node tells another broker that the partition was deleted.
struct DeletionReported {
    std::uint32_t node;
    broker::PartitionId partition;
};
/// The node tells another broker which voters are out of sync.
struct SyncNoticeSent {
    std::uint32_t node;
    const broker::OutOfSync& notice;
    broker::Time now;
};
/// One partition of the answer to a metadata request.
struct MetadataAnswered {
    std::uint32_t node;
    const broker::Node& broker;
    const RequestTag& request;
    const broker::protocol::MetadataResponse& answer;
    const broker::protocol::MetadataTopic& topic;
    const broker::protocol::MetadataPartition& named;
    std::optional<broker::PartitionId> partition;  // nullopt: the cluster has no such partition
    broker::Time now;
};
/// One partition of the answer to a produce request.
struct ProduceAnswered {
    std::uint32_t node;
    const RequestTag& request;
};

struct Answered {
    std::uint32_t node;
    const broker::Node& broker;
    const RequestTag& request;
    const ResponseSummary& response;
    broker::Time now;
};

// Ends ----------------------------------------------------------------------------------------

/// The messages of the step have left, and the process goes on.
struct StepEnded {
    std::uint32_t node;
    const broker::Node& broker;
    const broker::Event& cause;
    broker::Time now;
};
/// The node's memory is gone.
struct ProcessEnded {
    std::uint32_t node;
};

}  // namespace brokersim
