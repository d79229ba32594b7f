// ForeignBrokers: an existing cluster, in which the user's shell commands inject the faults.
#pragma once

#include "sim/live/broker_commands.h"
#include "sim/live/broker_probe.h"
#include "sim/live/brokers.h"
#include "sim/live/shell_command.h"
#include "sim/trace.h"

#include <chrono>
#include <cstdint>
#include <functional>
#include <future>
#include <memory>
#include <string>
#include <vector>

namespace brokersim {

class ForeignBrokers final : public Brokers {
public:
    /// recovery_wait: extends the time that a command and a resumed broker may take.
    ForeignBrokers(KafkaAccess cluster, std::vector<BrokerAddress> brokers, BrokerCommands commands,
                   std::chrono::nanoseconds recovery_wait, Trace& trace)
        : cluster_{std::move(cluster)},
          brokers_{std::move(brokers)},
          commands_{std::move(commands)},
          recovery_wait_{recovery_wait},
          trace_{trace},
          states_(brokers_.size()) {}
    ForeignBrokers(const ForeignBrokers&) = delete;
    ForeignBrokers& operator=(const ForeignBrokers&) = delete;
    /// Starts or resumes the brokers that our commands have left down or paused, such as after
    /// Ctrl-C.
    ~ForeignBrokers() override;

    // Brokers
    void start(std::uint32_t broker) override;
    void stop(std::uint32_t broker) override;
    void kill(std::uint32_t broker) override;
    void pause(std::uint32_t broker) override;
    void resume(std::uint32_t broker) override;
    void during_commands(std::function<void()> work) override { work_ = std::move(work); }
    BrokerState look(std::uint32_t broker) override;

private:
    /// The state into which our commands have put a broker.
    struct State {
        /// starts: the broker was started, but does not answer yet. doubtful: a kill or stop
        /// command has failed or was interrupted.
        enum class Life : std::uint8_t { serves, starts, doubtful, down } life = Life::serves;
        bool is_paused = false;  // true also if the pause command failed or was interrupted
        /// A stop is deferred until the broker resumes, since a paused process cannot exit.
        bool owes_stop = false;
        bool may_be_paused = false;  // the broker has not answered since it was resumed
        std::future<bool> accepts;   // the pending check of whether a starting broker answers
        /// A connection with a request that the paused broker must not answer.
        std::future<std::unique_ptr<BrokerProbe>> probe;
    };

    /// Runs the command for an action, and calls `done` if that succeeds. Throws CommandError if it
    /// fails, or if the round is interrupted meanwhile.
    void act(std::string_view action, std::uint32_t broker, const std::function<void()>& done);
    /// Runs the work_ callback until the command has ended or timed out.
    void wait_for(ShellCommand& shell) const;
    /// Evaluates `question` in another thread, runs the work_ callback meanwhile, and returns the
    /// result.
    [[nodiscard]] bool work_during(const std::function<bool()>& question) const;
    /// Throws CommandError if the broker keeps accepting connections without answering.
    void await_resumed(std::uint32_t broker) const;
    void end(std::string_view action, std::uint32_t broker);
    /// Keeps a replaced state until its futures are ready, since destroying one would block on its
    /// thread.
    void retire(State state);
    void restore(std::uint32_t broker);

    KafkaAccess cluster_;
    std::vector<BrokerAddress> brokers_;
    BrokerCommands commands_;
    std::chrono::nanoseconds recovery_wait_;
    Trace& trace_;
    std::function<void()> work_;
    std::vector<State> states_;
    std::vector<State> retired_;
};

}  // namespace brokersim
