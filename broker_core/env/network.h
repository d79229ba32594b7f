// Network: how a node sends messages to its peers and responses to its clients.
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/base/ids.h"

#include <cstddef>
#include <cstdint>

namespace broker {

/// Peers exchange datagrams, which may be lost, duplicated, delayed and reordered. Clients use
/// ordered connections, which lose nothing until they break; then the fate of data in flight is
/// unknown. No call returns an error.
class Network {
public:
    Network() = default;
    Network(const Network&) = delete;
    Network& operator=(const Network&) = delete;
    virtual ~Network() = default;

    virtual void send(BrokerId to, Bytes datagram) = 0;
    /// Sends one complete response frame, including its length prefix. Ignored if the connection is
    /// closed.
    virtual void respond(ConnectionId connection, Bytes frame) = 0;
    virtual void close(ConnectionId connection) = 0;
    /// no: stops delivering requests of this connection until yes. They stay queued in the
    /// connection, in order, and the client's close is delivered after them. Connections start with
    /// yes.
    enum class Reading : std::uint8_t { no, yes };
    virtual void read(ConnectionId connection, Reading reading) = 0;
    /// Asks for the memory of a response with records. false: a RoomFreed event follows, unless the
    /// connection ends. The claim lasts while hold() or the unsent response account for it.
    virtual bool claim(ConnectionId /*connection*/, std::size_t /*bytes*/) { return true; }
    /// The memory that the node holds for a connection.
    struct Held {
        std::size_t working_bytes = 0;    // wait for the node itself: for admission, or its disk
        std::size_t responses_bytes = 0;  // wait behind an unanswered request
        std::size_t requests_bytes = 0;   // all else

        friend bool operator==(const Held&, const Held&) = default;
    };
    /// Replaces the former amounts. A host that lacks memory may end any connection at once.
    virtual void hold(ConnectionId /*connection*/, const Held& /*held*/) {}
    /// Whether connections to this peer have failed for seconds. A hint for the metadata of
    /// clients; replication does not depend on it.
    [[nodiscard]] virtual bool is_unreachable(BrokerId /*peer*/) const { return false; }
};

}  // namespace broker
