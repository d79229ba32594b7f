// Endpoint: the receiver of all events of one client machine.
#pragma once

#include "sim/devices/connection.h"

#include <cstdint>

namespace brokersim {

/// An endpoint ignores connections that it does not know, and timers that are not due.
class Endpoint {
public:
    Endpoint() = default;
    Endpoint(const Endpoint&) = delete;
    Endpoint& operator=(const Endpoint&) = delete;
    virtual ~Endpoint() = default;

    virtual void on_connected(std::uint32_t connection) = 0;
    /// The connection broke, or was refused.
    virtual void on_closed(std::uint32_t connection) = 0;
    virtual void on_response(std::uint32_t connection, const FrameInFlight& frame) = 0;
    virtual void on_timer() = 0;
    /// Sends what can be sent now; called once to start and after every event.
    virtual void pump() = 0;
    /// The partition exists from now on, and the client may begin to use it.
    virtual void on_created(std::uint32_t /*partition*/) {}
    /// The partition was deleted: the client gives up its pending requests for it.
    virtual void on_deleted(std::uint32_t /*partition*/) {}
};

}  // namespace brokersim
