// LiveHosts: starts, stops, kills, pauses and watches the processes of real brokers.
#pragma once

#include "faults/engine/reach.h"
#include "sim/clients/setting.h"
#include "sim/live/brokers.h"
#include "sim/live/observations.h"
#include "sim/rules/violation.h"
#include "sim/world/outcome.h"

#include <cstdint>
#include <stdexcept>
#include <vector>

namespace brokersim {

class Announcements;
class FaultEngine;

/// For what only a simulation has. playable.h keeps every fault that needs it out of the plan, so
/// any call is a bug in the harness.
[[noreturn]] inline void refuse_live() {
    throw std::logic_error{"a live run plays a fault that only a simulation can play"};
}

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
    LiveHosts(const Setting& setting, Brokers& brokers, Observations& observations,
              FaultEngine& faults, Announcements& announcements)
        : setting_{setting},
          brokers_{brokers},
          observations_{observations},
          faults_{faults},
          announcements_{announcements},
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

    void limit_memory(std::uint32_t, std::uint64_t, std::uint32_t) override { refuse_live(); }
    void take_address(std::uint32_t, std::uint32_t, bool) override { refuse_live(); }
    void stall_disk(std::uint32_t, Time, std::uint32_t) override { refuse_live(); }
    void end_stall(std::uint32_t, std::uint32_t) override { refuse_live(); }
    HostClock& clock(std::uint32_t) override { refuse_live(); }
    void clock_changed(std::uint32_t) override { refuse_live(); }
    Slowness& slowness(std::uint32_t) override { refuse_live(); }
    VirtualDisk& disk(std::uint32_t) override { refuse_live(); }
    [[nodiscard]] broker::Durability durability() const override { refuse_live(); }

private:
    void look_at(std::uint32_t host);
    void on_down(std::uint32_t host);
    /// Adds a line to the timeline.
    void note(std::uint32_t host, std::string_view text) const;

    Setting setting_;
    Brokers& brokers_;
    Observations& observations_;
    FaultEngine& faults_;
    Announcements& announcements_;
    std::vector<LiveHost> hosts_;
    Violations violations_;
};

}  // namespace brokersim
