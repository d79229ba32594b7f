// BrokerSocket: a raw connection to a broker, to test whether it responds, or to send a request
// that librdkafka does not offer.
#pragma once

#include "broker_core/posix/stream.h"
#include "sim/live/broker_commands.h"

namespace brokersim {

/// The constructor, answers() and exchange() may block until the timeout.
class BrokerSocket {
public:
    explicit BrokerSocket(const BrokerAddress& broker,
                          std::chrono::milliseconds timeout = std::chrono::seconds{2});

    [[nodiscard]] bool is_connected() const { return is_connected_; }
    /// Whether the broker answers ApiVersions. Connecting is not enough: a port forwarder accepts
    /// connections even if the broker is down.
    [[nodiscard]] bool answers() const;
    /// answers() in two steps: ask() returns whether the request was sent, and has_answer() polls
    /// without blocking.
    bool ask() const;
    [[nodiscard]] bool has_answer() const;
    /// Sends a request frame. Returns the response without its length; empty if none came in time.
    [[nodiscard]] broker::Bytes exchange(broker::ByteSpan request) const;

private:
    bool send(broker::ByteSpan bytes) const;

    std::chrono::milliseconds timeout_;
    mutable broker::posix::tcp::iostream stream_;
    bool is_connected_ = false;
};

}  // namespace brokersim
