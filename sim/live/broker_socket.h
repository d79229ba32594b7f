// BrokerSocket: a raw connection that tests whether a broker of an existing cluster responds.
#pragma once

#include "sim/live/broker_commands.h"

namespace brokersim {

/// The constructor and answers() may block for two seconds.
class BrokerSocket {
public:
    explicit BrokerSocket(const BrokerAddress& broker);
    BrokerSocket(const BrokerSocket&) = delete;
    BrokerSocket& operator=(const BrokerSocket&) = delete;
    ~BrokerSocket();

    [[nodiscard]] bool is_connected() const { return socket_ >= 0; }
    /// Whether the broker answers ApiVersions. Connecting is not enough: a port forwarder accepts
    /// connections even if the broker is down.
    [[nodiscard]] bool answers() const;
    /// answers() in two steps: ask() returns whether the request was sent, and has_answer() polls
    /// without blocking.
    bool ask() const;
    [[nodiscard]] bool has_answer() const;

private:
    int socket_ = -1;
};

}  // namespace brokersim
