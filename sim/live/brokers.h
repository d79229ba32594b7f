// Brokers: the broker processes of a live run, wherever they are. Brokers are 0-based.
#pragma once

#include "broker_core/base/probes.h"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

namespace brokersim {

/// What can be seen of a broker from outside.
struct BrokerState {
    bool accepts_clients = false;
    broker::Probes probes;             // all zero if nothing counts them
    std::optional<std::string> ended;  // how its process ended; nothing: it runs
    bool ended_well = false;           // with exit code 0
};

class Brokers {
public:
    Brokers() = default;
    Brokers(const Brokers&) = delete;
    Brokers& operator=(const Brokers&) = delete;
    virtual ~Brokers() = default;

    // Each throws LiveError if it cannot be done.
    virtual void start(std::uint32_t broker) = 0;
    /// SIGTERM.
    virtual void stop(std::uint32_t broker) = 0;
    /// SIGKILL; the process is gone when this returns.
    virtual void kill(std::uint32_t broker) = 0;
    virtual void pause(std::uint32_t broker) = 0;
    virtual void resume(std::uint32_t broker) = 0;

    /// Where the functions above wait for a command, they call `work` again and again, which rests
    /// between its calls and may throw LiveError. Empty: they only wait.
    virtual void during_commands(std::function<void()> /*work*/) {}

    /// Of the last process that was started.
    virtual BrokerState look(std::uint32_t broker) = 0;
    /// Where clients begin: HOST:PORT, separated by commas.
    [[nodiscard]] virtual std::string addresses() const = 0;
};

}  // namespace brokersim
