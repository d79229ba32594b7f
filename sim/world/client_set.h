// ClientSet: connects the clients of a run to the network, the rules and the faults.
#pragma once

#include "sim/faults/client_control.h"
#include "sim/world/client_roster.h"
#include "sim/world/run_checks.h"
#include "sim/world/setting.h"

#include <cstdint>
#include <optional>
#include <vector>

namespace brokersim {

class Announcements;
class Cluster;
class FaultEngine;
class ProgressRule;
class TopicLives;

class ClientSet final : public ClientPort, public ClientControl {
public:
    ClientSet(const Setting& setting, RunChecks& checks, const Cluster& cluster,
              const TopicLives& lives, const ProgressRule& progress, FaultEngine& faults,
              Announcements& announcements);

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

    void on_timer(std::uint32_t client) { clients_.all[client]->on_timer(); }
    void on_connected(std::uint32_t connection);
    void on_closed(std::uint32_t connection);
    void on_response(const Work& work);
    void on_created(std::uint32_t partition);
    void on_deleted(std::uint32_t partition);
    /// Sets the time since which no fault can delay a response; nullopt: faults still can.
    void set_calm_since(std::optional<Time> since) { calm_since_ = since; }
    /// The number of successful batch acknowledgements that were delivered to producers.
    [[nodiscard]] std::uint64_t successes_delivered() const { return successes_delivered_; }

    // ClientPort
    std::uint32_t open(std::uint32_t client, std::uint32_t broker) override;
    void send(std::uint32_t connection, const RequestTag& tag, Bytes frame) override;
    void close(std::uint32_t connection) override;
    void wake(std::uint32_t client, Time at) override;
    [[nodiscard]] bool was_deleted(std::uint32_t partition) const override;
    void happened(std::string_view event, std::uint32_t broker) override;
    [[nodiscard]] bool is_settling() const override { return setting_.phase >= Phase::settle; }

    // ClientControl
    [[nodiscard]] std::uint32_t count() const override { return clients_.count(); }
    [[nodiscard]] std::uint32_t producers_count() const override {
        return static_cast<std::uint32_t>(clients_.producers.size());
    }
    std::uint32_t break_connections(std::uint32_t client, std::optional<ResetPoint> point,
                                    broker::Random& random) override;

private:
    Setting setting_;
    RunChecks& checks_;
    const Cluster& cluster_;
    const TopicLives& lives_;
    const ProgressRule& progress_;
    Announcements& announcements_;
    ClientRoster clients_;
    std::optional<Time> calm_since_;
    std::uint64_t successes_delivered_ = 0;
};

}  // namespace brokersim
