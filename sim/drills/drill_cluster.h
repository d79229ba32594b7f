// DrillCluster: the machines of a drill, with one clock and a network that loses nothing
// between brokers that are not cut off.
#pragma once

#include "sim/drills/drill_host.h"

#include <functional>

namespace brokersim {

class DrillCluster {
public:
    /// Thrown if a drill takes more steps than a fault should cost. It then has no verdict.
    struct TooLong {};

    DrillCluster(std::uint64_t seed, const broker::Topics& topics, broker::Instant now);

    [[nodiscard]] DrillHost& operator[](broker::BrokerId id) { return *hosts_[id.value() - 1]; }
    [[nodiscard]] broker::Instant now() const { return now_; }

    /// Starts the broker on this machine, and opens the links between it and each running one.
    bool start(broker::BrokerId machine, const broker::server::ServerConfig& flags);
    /// Passes a request frame to the broker, on a new connection.
    void request(broker::BrokerId machine, ByteSpan frame);
    /// Sends SIGTERM, if the broker is up.
    void signal_stop(broker::BrokerId machine);

    /// Returns false if `limit` passes first.
    bool run_until(const std::function<bool()>& is_reached, broker::Duration limit);
    void run_for(broker::Duration time) {
        run_until([] { return false; }, time);
    }

private:
    void introduce(broker::BrokerId from, broker::BrokerId to);
    void deliver_from(broker::BrokerId from);
    [[nodiscard]] broker::Time next_deadline() const;

    std::vector<std::unique_ptr<DrillHost>> hosts_;
    broker::Instant now_;
    std::uint64_t rounds_ = 0;
    broker::ConnectionId last_connection_;
};

}  // namespace brokersim
