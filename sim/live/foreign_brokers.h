// ForeignBrokers: a cluster that runs already. Its operator's commands play the faults.
#pragma once

#include "sim/engine/trace.h"
#include "sim/live/broker_commands.h"
#include "sim/live/brokers.h"
#include "sim/live/shell_command.h"

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace brokersim {

/// The brokers that this address names, by id. Throws LiveError if no Kafka broker answers.
std::vector<BrokerAddress> brokers_of(const std::string& cluster);

class ForeignBrokers final : public Brokers {
public:
    ForeignBrokers(std::string cluster, std::vector<BrokerAddress> brokers, BrokerCommands commands,
                   Trace& trace)
        : cluster_{std::move(cluster)},
          brokers_{std::move(brokers)},
          commands_{std::move(commands)},
          trace_{trace},
          states_(brokers_.size()) {}
    ForeignBrokers(const ForeignBrokers&) = delete;
    ForeignBrokers& operator=(const ForeignBrokers&) = delete;
    /// Starts and resumes the brokers that a command of ours has left down, such as after Ctrl-C.
    ~ForeignBrokers() override;

    // Brokers
    void start(std::uint32_t broker) override;
    void stop(std::uint32_t broker) override;
    void kill(std::uint32_t broker) override;
    void pause(std::uint32_t broker) override;
    void resume(std::uint32_t broker) override;
    void during_commands(std::function<void()> work) override { work_ = std::move(work); }
    BrokerState look(std::uint32_t broker) override;
    [[nodiscard]] std::string addresses() const override { return cluster_; }

private:
    /// By commands of ours. `starts`: it does not accept connections yet.
    enum class State : std::uint8_t { serves, starts, down, paused };

    /// Runs the command for an action, which leads to the state `next`.
    void act(std::string_view action, std::uint32_t broker, State next);
    /// Returns the exit code. text: of the command.
    int wait_for(ShellCommand& shell, const std::string& text) const;

    std::string cluster_;
    std::vector<BrokerAddress> brokers_;
    BrokerCommands commands_;
    Trace& trace_;
    std::function<void()> work_;
    std::vector<State> states_;
};

}  // namespace brokersim
