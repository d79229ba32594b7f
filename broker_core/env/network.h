// Network: how a node sends messages to its peers and responses to its clients.
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/base/ids.h"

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
    /// Whether connections to this peer have failed for seconds. A hint for the metadata of
    /// clients; replication does not depend on it.
    [[nodiscard]] virtual bool is_unreachable(BrokerId /*peer*/) const { return false; }
};

}  // namespace broker
