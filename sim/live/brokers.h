// Brokers: controls the broker processes of a live run, local or remote. Brokers are 0-based.
#pragma once

#include "broker_core/base/probes.h"
#include "faults/fault.h"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

namespace brokersim {

/// The state of a broker as observed from outside.
struct BrokerState {
    bool accepts_clients = false;
    broker::Probes probes;             // all zero unless the broker reports its probes
    std::optional<std::string> ended;  // how its process ended; nullopt: it still runs
    bool ended_well = false;           // it ended with exit code 0
};

class Brokers {
public:
    Brokers() = default;
    Brokers(const Brokers&) = delete;
    Brokers& operator=(const Brokers&) = delete;
    virtual ~Brokers() = default;

    // Each of these throws CommandError if the action fails.
    virtual void start(std::uint32_t broker) = 0;
    /// SIGTERM.
    virtual void stop(std::uint32_t broker) = 0;
    /// SIGKILL; the process is gone when this returns.
    virtual void kill(std::uint32_t broker) = 0;
    virtual void pause(std::uint32_t broker) = 0;
    virtual void resume(std::uint32_t broker) = 0;

    /// Chooses the executable of the broker's later processes. By default there is only one.
    virtual void install(std::uint32_t /*broker*/, BrokerVersion /*version*/) {}

    /// Sets a callback that the functions above call in a loop while they wait for a command. It
    /// must sleep briefly itself, and may throw CommandError. If it is empty, they only wait.
    virtual void during_commands(std::function<void()> /*work*/) {}

    /// The state of the broker's most recently started process.
    virtual BrokerState look(std::uint32_t broker) = 0;
};

}  // namespace brokersim
