// KafkaClients: connects the Kafka clients of a run to the network, the workload and the faults.
#pragma once

#include "faults/engine/reach.h"
#include "sim/clients/client_roster.h"

#include <cstdint>
#include <optional>
#include <vector>

namespace brokersim {

class KafkaClients : public ClientPort, public ClientControl {
public:
    explicit KafkaClients(const Setting& setting);

    /// Starts all clients.
    void begin();
    [[nodiscard]] const std::vector<Producer*>& producers() const { return clients_.producers; }
    [[nodiscard]] const std::vector<Reader*>& consumers() const { return clients_.consumers; }
    /// Stops all clients except the final reader. Unanswered messages are recorded with an unknown
    /// outcome, and later responses are ignored.
    void stop();
    /// The producer that sends one message per partition once the faults are over.
    [[nodiscard]] Producer& settle_producer() { return *clients_.settle_producer; }
    [[nodiscard]] const Producer& settle_producer() const { return *clients_.settle_producer; }
    /// The final reader, which reads every partition to its end once the cluster has settled.
    [[nodiscard]] Reader& drain() { return *clients_.drain; }
    [[nodiscard]] const Reader& drain() const { return *clients_.drain; }
    /// nullptr unless a fault of the plan sends_requests().
    [[nodiscard]] AdminClient* admin() { return clients_.admin; }
    /// nullptr unless the run has consumer groups.
    [[nodiscard]] MemberSet* members() { return clients_.members ? &*clients_.members : nullptr; }

    /// Requires that the client is no member of a group, which has several sets of versions.
    [[nodiscard]] const ClientVersions& versions_of(std::uint32_t client) const {
        return dynamic_cast<const Client&>(*clients_.all[client]).versions();
    }

    void on_timer(std::uint32_t client) { clients_.all[client]->on_timer(); }
    void on_connected(std::uint32_t connection);
    void on_closed(std::uint32_t connection);

    // ClientPort
    std::uint32_t open(std::uint32_t client, std::uint32_t broker) final;
    void send(std::uint32_t connection, const RequestTag& tag, Bytes frame) override {
        send_request(connection, tag, std::move(frame));
    }
    void close(std::uint32_t connection) override;
    void wake(std::uint32_t client, Time at) final;
    [[nodiscard]] bool is_settling() const final { return setting_.phase >= Phase::settle; }

    // ClientControl
    [[nodiscard]] std::uint32_t count() const final { return clients_.count(); }
    [[nodiscard]] std::string name_of(std::uint32_t client) const final;
    [[nodiscard]] SendCounts counts() const final;
    std::uint32_t break_connections(std::uint32_t client, std::optional<ResetPoint> point,
                                    broker::Random& random) final;

    [[nodiscard]] std::uint32_t producers_count() const final {
        return static_cast<std::uint32_t>(clients_.producers.size());
    }
    void send_next(std::uint32_t producer, std::uint32_t partition) final {
        clients_.producers[producer]->produce(partition);
    }
    void contact(std::uint32_t broker) final;

    /// Hands a response to its client. Returns false if the connection has lost it.
    bool receive(std::uint32_t connection, const FrameInFlight& frame);

protected:
    /// Returns as Connections::request() does.
    RequestTag* send_request(std::uint32_t connection, const RequestTag& tag, Bytes frame);

    Setting setting_;
    ClientRoster clients_;
};

}  // namespace brokersim
