// LocalBrokers: brokerd processes on this machine, each with a data folder of its own, behind the
// proxies of the run.
#pragma once

#include "sim/clients/setting.h"
#include "sim/live/broker_process.h"
#include "sim/live/brokers.h"
#include "sim/live/proxies.h"

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

namespace brokersim {

/// The paths of brokerd.
struct Executables {
    std::string current;
    std::string previous;  // empty: none was given

    [[nodiscard]] const std::string& of(BrokerVersion version) const {
        return version == BrokerVersion::previous ? previous : current;
    }
};

class LocalBrokers final : public Brokers {
public:
    /// folder: gets a log and a data folder for each broker. more: further flags for every brokerd.
    LocalBrokers(const Setting& setting, Proxies& proxies, Executables executables,
                 std::string folder, std::vector<std::string> more);

    // Brokers
    void start(std::uint32_t broker) override;
    void stop(std::uint32_t broker) override;
    void kill(std::uint32_t broker) override;
    void pause(std::uint32_t broker) override;
    void resume(std::uint32_t broker) override;
    void install(std::uint32_t broker, BrokerVersion version) override;
    BrokerState look(std::uint32_t broker) override;
    [[nodiscard]] std::string addresses() const override;

    /// The brokers' own client addresses, which bypass the proxies and so all network faults.
    [[nodiscard]] std::string direct_addresses() const;
    [[nodiscard]] std::vector<std::uint16_t> direct_ports() const;

private:
    struct Local {
        std::vector<std::string> command;
        std::uint16_t port_for_clients = 0;  // the broker's own port, behind its proxy
        std::uint16_t port_for_brokers = 0;
        std::uint16_t proxy = 0;  // the proxy port to which clients connect
        std::uint32_t starts = 0;
        std::unique_ptr<BrokerProcess> process;  // the most recently started process
    };
    void choose_ports(Proxies& proxies);
    [[nodiscard]] std::string path_of(std::uint32_t broker, const std::string& what) const;

    Executables executables_;
    std::string folder_;
    /// Bound sockets that keep the brokers' ports reserved across restarts.
    std::vector<Local> locals_;
};

}  // namespace brokersim
