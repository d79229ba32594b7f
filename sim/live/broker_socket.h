// BrokerSocket: a connection that shows whether one process of a foreign broker runs.
#pragma once

#include "sim/live/broker_commands.h"

namespace brokersim {

/// Each call may block for two seconds.
class BrokerSocket {
public:
    explicit BrokerSocket(const BrokerAddress& broker);
    BrokerSocket(const BrokerSocket&) = delete;
    BrokerSocket& operator=(const BrokerSocket&) = delete;
    ~BrokerSocket();

    [[nodiscard]] bool is_connected() const { return socket_ >= 0; }
    /// Whether the broker answers ApiVersions. A port forwarder accepts connections without one.
    [[nodiscard]] bool answers() const;

private:
    int socket_ = -1;
};

}  // namespace brokersim
