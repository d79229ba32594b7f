// Event: every input of a node.
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/base/ids.h"
#include "broker_core/env/admin_request.h"
#include "broker_core/env/disk.h"

#include <cstdint>
#include <string_view>
#include <variant>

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

/// The machine limits the memory for produce requests in flight to this many bytes, whatever the
/// tuning allows. UINT64_MAX: no limit beyond the tuning.
struct MemoryLimited {
    std::uint64_t bytes = UINT64_MAX;
};

using Event = std::variant<DatagramReceived, RequestReceived, ConnectionClosed, DeadlineReached,
                           StopRequested, DiskDone, AdminRequested, MemoryLimited, RoomFreed>;

}  // namespace broker
