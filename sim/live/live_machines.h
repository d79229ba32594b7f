// LiveMachines: pauses and resumes the processes of real brokers.
#pragma once

#include "sim/clients/setting.h"
#include "sim/faults/machine_control.h"
#include "sim/live/live_hosts.h"

#include <cstdint>

namespace brokersim {

class FaultEngine;

class LiveMachines final : public MachineControl {
public:
    LiveMachines(const Setting& setting, Brokers& brokers, LiveHosts& hosts, FaultEngine& faults)
        : setting_{setting}, brokers_{brokers}, hosts_{hosts}, faults_{faults} {}

    /// Called when bytes reach a broker. If the broker is paused, its pause faults are marked as
    /// effective, since they delay these bytes.
    void on_arrival(std::uint32_t host);

    // MachineControl
    bool pause(std::uint32_t host, Time until, std::uint32_t element) override;
    void end_pause(std::uint32_t host, std::uint32_t element) override;
    void end_stall(std::uint32_t host, std::uint32_t element) override;
    void stall_disk(std::uint32_t host, Time until, std::uint32_t element) override;
    [[nodiscard]] HostClock& clock(std::uint32_t host) override;
    void clock_changed(std::uint32_t host) override;
    [[nodiscard]] Slowness& slowness(std::uint32_t host) override;

private:
    Setting setting_;
    Brokers& brokers_;
    LiveHosts& hosts_;
    FaultEngine& faults_;
};

}  // namespace brokersim
