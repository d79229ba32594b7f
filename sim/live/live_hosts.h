// LiveHosts: starts, stops, kills, pauses and watches the processes of real brokers.
#pragma once

#include "faults/engine/reach.h"
#include "sim/clients/setting.h"
#include "sim/live/brokers.h"
#include "sim/live/observations.h"
#include "sim/rules/violation.h"
#include "sim/world/probe_triggers.h"

#include <cstdint>
#include <vector>

namespace brokersim {

struct LiveHost {
    enum class State : std::uint8_t { down, up, stopping } state = State::down;
    bool failed = false;  // the broker exited unexpectedly, and stays down until the faults end
    std::uint32_t incarnation = 0;
    BrokerState seen;  // the last observed state of the broker's latest process
    Activity activity;
    std::vector<std::uint32_t> pauses;  // the faults of the plan that keep the broker paused
    std::vector<NodeLife> ended;        // its former processes

    [[nodiscard]] bool is_down() const { return state == State::down; }
    [[nodiscard]] bool serves() const { return state == State::up && seen.accepts_clients; }
};

class LiveHosts final : public ProcessControl, public MachineControl, public DiskControl {
public:
    LiveHosts(const Setting& setting, Brokers& brokers, Observations& observations)
        : setting_{setting},
          brokers_{brokers},
          observations_{observations},
          hosts_(setting.config.brokers) {}

    [[nodiscard]] const std::vector<LiveHost>& all() const { return hosts_; }
    [[nodiscard]] const LiveHost& operator[](std::uint32_t host) const { return hosts_[host]; }

    /// Polls every process: whether it has ended, whether it serves, and which probes it has hit.
    void look();
    /// Bytes have reached the broker. Its pauses delay them, and so count as effective.
    void on_arrival(std::uint32_t host);
    /// Allows brokers that exited unexpectedly to start again.
    void allow_restarts();

    /// An R24 violation for each broker that exited unasked, or uncleanly after SIGTERM.
    [[nodiscard]] const Violations& violations() const { return violations_; }
    [[nodiscard]] std::vector<NodeLife> lives() const;

    // ProcessControl. Every crash is a SIGKILL, and comes at once: from outside, it cannot be aimed
    // at a step of the broker.
    bool start(std::uint32_t host) override;
    bool stop(std::uint32_t host) override;
    bool crash(std::uint32_t host, CrashKind kind, CrashShape shape) override;
    bool crash_in_step(std::uint32_t host, CrashKind kind, CrashShape shape,
                       std::uint32_t element) override;
    void spare(std::uint32_t, std::uint32_t) override {}
    void install(std::uint32_t host, BrokerVersion version) override {
        brokers_.install(host, version);
    }

    // MachineControl. A pause lasts until the fault engine ends it.
    bool pause(std::uint32_t host, Time until, std::uint32_t element) override;
    void end_pause(std::uint32_t host, std::uint32_t element) override;

private:
    void look_at(std::uint32_t host);
    void on_down(std::uint32_t host);
    /// Adds a line to the timeline.
    void note(std::uint32_t host, std::string_view text) const;

    Setting setting_;
    Brokers& brokers_;
    Observations& observations_;
    ProbeTriggers triggers_{setting_};
    std::vector<LiveHost> hosts_;
    Violations violations_;
};

}  // namespace brokersim
