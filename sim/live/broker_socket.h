// BrokerSocket: a connection that shows whether one process of a foreign broker runs.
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
    /// Whether the broker answers ApiVersions. A port forwarder accepts connections without one.
    [[nodiscard]] bool answers() const;
    /// The same in two steps. ask() returns whether the request has left.
    bool ask() const;
    [[nodiscard]] bool has_answer() const;

private:
    int socket_ = -1;
};

}  // namespace brokersim
