// Finds the brokers of an existing cluster, and tests whether one of them responds.
#pragma once

#include "sim/live/broker_socket.h"
#include "sim/live/kafka.h"

#include <atomic>
#include <chrono>
#include <string>
#include <vector>

namespace brokersim {

/// The brokers in the cluster's metadata, sorted by id. Throws CommandError if no Kafka broker
/// answers, if one refuses the login or its certificate is refused, or if a broker has an invalid
/// id or address. topic: the value of --topic; may be empty.
std::vector<BrokerAddress> brokers_of(const KafkaAccess& cluster, const std::string& topic);

/// Throws CommandError with the reason unless the cluster lets a producer use transactions.
void require_transactions(const KafkaAccess& cluster);

/// A client that keeps to the first connection on which a broker has answered.
class BrokerProbe final : public KafkaReports {
public:
    /// Begins to connect and to ask, without blocking.
    BrokerProbe(const KafkaAccess& cluster, const BrokerAddress& broker);

    /// Whether the broker answers a request within two seconds. Connecting is not enough: a port
    /// forwarder accepts connections even if the broker is down.
    [[nodiscard]] bool answers();
    [[nodiscard]] bool has_answered() const { return answers_ > 0; }
    [[nodiscard]] bool has_connected() const { return has_connected_; }

    // KafkaReports
    void troubled(rd_kafka_resp_err_t, const char*) override { is_lost_ |= has_answered(); }
    int connect(int socket, const sockaddr* address, socklen_t size,
                std::string_view name) override;
    void answered(KafkaApi /*api*/) override { ++answers_; }

private:
    std::atomic<std::uint64_t> answers_ = 0;
    std::atomic<int> attempts_ = 0;
    std::atomic<bool> has_connected_ = false;
    bool is_lost_ = false;
    KafkaClient client_;
};

}  // namespace brokersim
