// Event: every input of a node.
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/base/ids.h"
#include "broker_core/env/disk.h"

#include <cstdint>
#include <string_view>
#include <variant>
#include <vector>

namespace broker {

/// A datagram from a peer arrived. The bytes stay valid until the step returns.
struct DatagramReceived {
    BrokerId from;
    ByteSpan bytes;
    /// The link that carried it. The first datagrams of a link introduce its sender
    /// (server/peer_screen.h). Links and client connections have different ids.
    ConnectionId link = {};
};

/// A complete request frame from a client arrived, without its length prefix. A connection exists
/// from its first frame on. The bytes stay valid until the step returns.
struct RequestReceived {
    ConnectionId connection;
    ByteSpan frame;
    /// The address of the client, without its port; empty: unknown. Valid as long as the frame.
    std::string_view client_host{};
};

/// A client or peer closed the connection, or it broke: nothing sent on it arrives any more.
struct ConnectionClosed {
    ConnectionId connection;
};

/// Network::claim() has failed for this connection, and may succeed in this step.
struct RoomFreed {
    ConnectionId connection;
};

/// The deadline that next_deadline() returned has passed.
struct DeadlineReached {};

/// SIGTERM: stop gracefully. The host treats a second signal as a crash.
struct StopRequested {};

/// Transfer the leadership of a partition to another broker.
struct TransferLeadership {
    BrokerId to;
};
/// Replace the voters and learners of a partition. Each list is ascending, without duplicates.
struct ChangeMembers {
    std::vector<Member> voters;
    std::vector<Member> learners;
};
/// Delete the records below offset `before`; -1: all committed records (KIP-107).
struct DeleteRecords {
    Offset before;
};
/// Continue with a subset of the voters, since the others are lost permanently. Sent to each
/// remaining voter, as there is no leader to send it to (unclean election of KIP-966). Ascending.
struct ForceMembers {
    std::vector<Member> voters;
    /// The highest term of any replica that may rejoin: it would depose a leader of a lower term.
    Term highest_term{};
};
/// Create the partition. Sent to each broker that will hold a replica, and again to brokers that
/// missed the request or crashed while handling it. Succeeds if the replica already exists.
struct CreatePartition {};
/// Delete the partition with all its records, permanently.
struct DeletePartition {};
/// Have other brokers hold the partition (KIP-455); ascending. Any broker takes it, as from a
/// client.
struct ReassignPartition {
    std::vector<BrokerId> to;
};
/// An administrator's request to the leader of a partition; other brokers reject it. The node
/// reports the outcome as a fact with the same number. An accepted request can still be lost when
/// the leader loses its leadership.
struct AdminRequested {
    std::uint64_t number = 0;
    PartitionId partition;
    std::variant<TransferLeadership, ChangeMembers, DeleteRecords, ForceMembers, CreatePartition,
                 DeletePartition, ReassignPartition>
        what;
};

/// The machine limits the memory for produce requests in flight to this many bytes, whatever the
/// tuning allows. UINT64_MAX: no limit beyond the tuning.
struct MemoryLimited {
    std::uint64_t bytes = UINT64_MAX;
};

using Event = std::variant<DatagramReceived, RequestReceived, ConnectionClosed, DeadlineReached,
                           StopRequested, DiskDone, AdminRequested, MemoryLimited, RoomFreed>;

}  // namespace broker
