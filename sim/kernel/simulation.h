// Simulation: one run of a system (sim/systems/system.h), from empty disks to a complete history.
#pragma once

#include "sim/kernel/event_loop.h"
#include "sim/kernel/log_clients.h"
#include "sim/kernel/recovery_check.h"
#include "sim/kernel/reported_logs.h"
#include "sim/kernel/system_admin.h"
#include "sim/kernel/system_nodes.h"

#include <map>
#include <optional>
#include <string>

namespace brokersim {

class Simulation final : public EventLoop {
public:
    /// `drawn` must name a system, and outlive the run. watch: may be nullptr.
    Simulation(const RunConfig& drawn, Trace& to,
               const SystemClients::Kind& clients = LogClients::kind, const Branch& branch = {},
               RunWatch* watch = nullptr);

    [[nodiscard]] const std::optional<Stuck>& standstill() const { return recovery_.standstill(); }
    [[nodiscard]] const Violations& violations() const { return violations_; }
    [[nodiscard]] SystemClients& clients() const { return *clients_; }
    [[nodiscard]] bool is_drained() const { return recovery_.is_drained(); }
    struct Reached {
        std::uint64_t times = 0;
        Time last;
    };
    /// The probes and events that have occurred.
    [[nodiscard]] const std::map<std::string, Reached, std::less<>>& reached() const {
        return reached_;
    }

private:
    Driven begin() override;
    void after_event() override;
    bool makes_progress() override;
    void begin_run() override { clients_->begin(); }
    void heal() override;
    std::optional<Duration> advance() override;
    void finish(End /*how*/, Phase /*reached*/) override { clients_->finish(); }

    [[nodiscard]] std::deque<ReportedLogs> make_logs();
    /// log: empty if the event is of the whole node.
    void announce(std::string_view event, sys::NodeId node, std::optional<sys::LogId> log);

    Violations violations_;
    std::deque<ReportedLogs> logs_ = make_logs();
    SystemContext run_;
    std::unique_ptr<SystemClients> clients_;
    SystemNodes nodes_{run_};
    SystemAdmin admin_{run_, nodes_};
    RecoveryCheck recovery_{run_};

    std::map<std::string, Reached, std::less<>> reached_;
    Time instant_;                     // the virtual time at the last makes_progress()
    std::uint64_t instant_began_ = 0;  // the event at which it first had that value
};

}  // namespace brokersim
