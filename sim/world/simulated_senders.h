// SimulatedSenders: the workload's view of simulated producers.
#pragma once

#include "sim/kernel/senders.h"
#include "sim/world/client_set.h"

#include <cstdint>

namespace brokersim {

class SimulatedSenders final : public Senders {
public:
    explicit SimulatedSenders(const ClientSet& clients) : clients_{clients} {}

    [[nodiscard]] std::uint32_t senders() const override { return clients_.producers_count(); }
    void send_next(std::uint32_t producer, std::uint32_t partition) override {
        clients_.producers()[producer]->produce(partition);
    }
    void contact(std::uint32_t broker) override {
        for (Producer* const producer : clients_.producers()) {
            producer->set_contact(broker);
        }
    }

private:
    const ClientSet& clients_;
};

}  // namespace brokersim
