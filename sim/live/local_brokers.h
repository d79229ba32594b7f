// LocalBrokers: brokerd processes on this machine, each with a data folder of its own, behind the
// proxies of the run.
#pragma once

#include "broker_core/posix/listener.h"
#include "sim/live/broker_process.h"
#include "sim/live/brokers.h"
#include "sim/live/proxies.h"
#include "sim/world/setting.h"

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

namespace brokersim {

class LocalBrokers final : public Brokers {
public:
    /// folder: gets a log and a data folder for each broker. more: further flags for every brokerd.
    LocalBrokers(const Setting& setting, Proxies& proxies, std::string executable,
                 std::string folder, std::vector<std::string> more);

    // Brokers
    void start(std::uint32_t broker) override;
    void stop(std::uint32_t broker) override;
    void kill(std::uint32_t broker) override;
    void pause(std::uint32_t broker) override;
    void resume(std::uint32_t broker) override;
    BrokerState look(std::uint32_t broker) override;
    [[nodiscard]] std::string addresses() const override;

    /// The brokers' own client addresses, which bypass the proxies and so all network faults.
    [[nodiscard]] std::string direct_addresses() const;
    [[nodiscard]] std::vector<std::uint16_t> direct_ports() const;
    /// Removes the brokers' data folders and probe files.
    void remove_data() const;

private:
    struct Local {
        std::vector<std::string> command;
        std::uint16_t port_for_clients = 0;  // the broker's own port, behind its proxy
        std::uint16_t port_for_brokers = 0;
        std::uint16_t proxy = 0;  // the proxy port to which clients connect
        std::uint32_t starts = 0;
        std::unique_ptr<BrokerProcess> process;  // the most recently started process
    };
    std::uint16_t reserve_port();
    void choose_ports(Proxies& proxies);
    [[nodiscard]] std::string path_of(std::uint32_t broker, const std::string& what) const;

    std::string folder_;
    /// Bound sockets that keep the brokers' ports reserved across restarts.
    std::vector<broker::posix::Listener> reservations_;
    std::vector<Local> locals_;
};

}  // namespace brokersim
