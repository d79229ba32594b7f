// LiveProcesses: starts, stops, kills and watches the processes of real brokers.
#pragma once

#include "sim/clients/setting.h"
#include "sim/faults/process_control.h"
#include "sim/live/live_hosts.h"
#include "sim/rules/violation.h"

#include <cstdint>
#include <vector>

namespace brokersim {

class Announcements;
class FaultEngine;

class LiveProcesses final : public ProcessControl {
public:
    /// events: receives crashes and restarts.
    LiveProcesses(const Setting& setting, Brokers& brokers, LiveHosts& hosts,
                  std::vector<LiveEvent>& events, FaultEngine& faults,
                  Announcements& announcements);

    /// Polls every process: whether it has ended, whether it serves, and which probes it has hit.
    void look();
    /// Allows brokers that exited unexpectedly to start again.
    void allow_restarts();
    /// Starts every broker that is down.
    void start_all();
    /// Asks every broker to stop gracefully.
    void stop_all();

    /// An R24 violation for each broker that exited unasked, or uncleanly after SIGTERM.
    [[nodiscard]] const Violations& violations() const { return violations_; }
    [[nodiscard]] std::vector<NodeLife> lives() const;

    // ProcessControl
    bool start(std::uint32_t host) override;
    bool stop(std::uint32_t host) override;
    bool crash(std::uint32_t host, CrashKind kind, CrashShape shape) override;
    void install(std::uint32_t host, BrokerVersion version) override {
        brokers_.install(host, version);
    }
    bool crash_in_step(std::uint32_t host, CrashKind kind, CrashShape shape,
                       std::uint32_t element) override;
    void spare(std::uint32_t host, std::uint32_t element) override;
    void limit_memory(std::uint32_t host, std::uint64_t bytes, std::uint32_t element) override;
    void lift_memory(std::uint32_t host, std::uint32_t element) override;
    void take_address(std::uint32_t host, std::uint32_t element, bool declared) override;
    void free_address(std::uint32_t host, std::uint32_t element) override;

private:
    void look_at(std::uint32_t host);
    void on_end(std::uint32_t host);
    void on_down(std::uint32_t host);

    Setting setting_;
    Brokers& brokers_;
    LiveHosts& hosts_;
    std::vector<LiveEvent>& events_;
    FaultEngine& faults_;
    Announcements& announcements_;
    Violations violations_;
};

}  // namespace brokersim
