// ClientSet: shows the oracle what the Kafka clients of our broker do, and tells them of new
// topics.
#pragma once

#include "sim/clients/kafka_clients.h"
#include "sim/oracle/oracle.h"

#include <cstdint>
#include <optional>

namespace brokersim {

class ClientSet final : public KafkaClients {
public:
    explicit ClientSet(Oracle& oracle) : KafkaClients{oracle}, oracle_{oracle} {}

    void on_response(const Work& work);
    void on_created(std::uint32_t partition);
    void on_deleted(std::uint32_t partition);
    /// Sets the time since which no fault can delay a response; nullopt: faults still can.
    void set_calm_since(std::optional<Time> since) { calm_since_ = since; }
    /// The number of successful batch acknowledgements that were delivered to producers.
    [[nodiscard]] std::uint64_t successes_delivered() const { return successes_delivered_; }

    // ClientPort
    void send(std::uint32_t connection, const RequestTag& tag, Bytes frame) override;
    void close(std::uint32_t connection) override;
    [[nodiscard]] bool was_deleted(std::uint32_t partition) const override {
        return oracle_.life(PartitionId{partition}).is_deleted;
    }
    void happened(std::string_view event, std::uint32_t broker) override {
        oracle_.faults.tell(event, broker);
    }
    void refused(std::string_view event, std::uint32_t broker,
                 broker::protocol::KafkaError error) override {
        oracle_.faults.tell(event, broker, 1, broker::protocol::name_of(error));
    }

private:
    Oracle& oracle_;
    std::optional<Time> calm_since_;
    std::uint64_t successes_delivered_ = 0;
};

}  // namespace brokersim
