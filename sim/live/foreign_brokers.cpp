// Runs the commands that act on the brokers of a cluster, and checks that they had their effect.
#include "sim/live/foreign_brokers.h"

#include "sim/live/background.h"
#include "sim/process/exit_code.h"
#include "sim/selection/scenarios.h"

#include <fmt/core.h>

#include <algorithm>
#include <chrono>
#include <memory>
#include <thread>
#include <utility>

namespace brokersim {
namespace {

bool is_answering(const KafkaAccess& cluster, const BrokerAddress& broker) {
    BrokerProbe probe{cluster, broker};
    return probe.answers() || probe.has_answered();
}

/// Whether the process at the other end still answers three seconds from now.
bool survives(BrokerProbe& probe) {
    using namespace std::chrono_literals;
    auto const until = std::chrono::steady_clock::now() + 3s;
    for (; probe.answers(); std::this_thread::sleep_for(50ms)) {
        if (std::chrono::steady_clock::now() > until) {
            return true;
        }
    }
    return false;
}

std::unique_ptr<BrokerProbe> ask_paused(const KafkaAccess& cluster, const BrokerAddress& broker) {
    // Wait for the pause to take hold: the broker's threads may keep running until one of them has
    // handled the signal.
    std::this_thread::sleep_for(std::chrono::milliseconds{200});
    return std::make_unique<BrokerProbe>(cluster, broker);
}

}  // namespace

void ForeignBrokers::wait_for(ShellCommand& shell) const {
    using namespace std::chrono_literals;
    if (!work_) {  // cleanup after the round: use a short timeout, since the user is waiting
        shell.exit_code_within(1min);
        return;
    }
    auto const until = std::chrono::steady_clock::now() +
                       std::max<std::chrono::nanoseconds>(10min, recovery_wait_);
    while (!shell.exit_code() && std::chrono::steady_clock::now() < until) {
        work_();
    }
}

bool ForeignBrokers::work_during(const std::function<bool()>& question) const {
    std::future<bool> answer = std::async(std::launch::async, question);
    while (work_ && !is_ready(answer)) {
        work_();
    }
    return answer.get();
}

void ForeignBrokers::act(std::string_view action, std::uint32_t broker,
                         const std::function<void()>& done) {
    auto const found = commands_.find(action);
    if (found == commands_.end()) {
        fail_with(ExitCode::usage,
                  "a fault has to {0} broker {1}, and no --on {0}=COMMAND says "
                  "how",
                  action, brokers_[broker].id);
    }
    trace_.line([&] { return fmt::format("n{} {} command begins", broker + 1, action); });
    ShellCommand shell{script_for(found->second, brokers_[broker])};
    try {
        wait_for(shell);
    } catch (const CommandError&) {
        if (shell.exit_code_within(std::chrono::seconds{5}) == 0) {
            done();
        }
        throw;
    }
    std::optional<int> const code = shell.exit_code();
    if (code != 0) {
        std::string const how = code ? fmt::format("exit code {}", *code) : "no end in time";
        fail_with(ExitCode::environment, "{} of `{}`: {}", how,
                  command_for(found->second, brokers_[broker]), shell.output());
    }
    done();
}

void ForeignBrokers::start(std::uint32_t broker) {
    State& state = states_[broker];
    if (state.life == State::Life::down) {  // a broker in any other state needs no start
        act("start", broker, [&state] { state.life = State::Life::starts; });
    }
}

void ForeignBrokers::end(std::string_view action, std::uint32_t broker) {
    State& state = states_[broker];
    state.life = State::Life::doubtful;
    // Connect before the command: a later connection might reach a process that a supervisor has
    // restarted.
    auto probe = std::make_unique<BrokerProbe>(cluster_, brokers_[broker]);
    act(action, broker, [&] { retire(std::exchange(state, State{.life = State::Life::down})); });
    if (work_during([&] { return survives(*std::exchange(probe, nullptr)); })) {
        state.life = State::Life::doubtful;
        fail_with(ExitCode::environment,
                  "broker {} still answers after its {} command, which must "
                  "return only when it has ended",
                  brokers_[broker].id, action);
    }
}

void ForeignBrokers::stop(std::uint32_t broker) {
    if (states_[broker].is_paused) {
        states_[broker].owes_stop = true;
    } else {
        end("stop", broker);
    }
}

void ForeignBrokers::kill(std::uint32_t broker) {
    // A stop command may have just ended the broker.
    if (states_[broker].life != State::Life::down) {
        end("kill", broker);
    }
}

void ForeignBrokers::pause(std::uint32_t broker) {
    State& state = states_[broker];
    if (state.life != State::Life::down) {  // a stop command may have just ended the broker
        state.is_paused = true;
        retire(State{.probe = std::move(state.probe)});
        act("pause", broker, [] {});
        state.probe = std::async(std::launch::async, ask_paused, cluster_, brokers_[broker]);
    }
}

void ForeignBrokers::await_resumed(std::uint32_t broker) const {
    using namespace std::chrono_literals;
    auto const is_frozen = [&] {
        BrokerProbe probe{cluster_, brokers_[broker]};
        return !probe.answers() && !probe.has_answered() && probe.has_connected();
    };
    auto const timeout = std::max(15s, std::chrono::ceil<std::chrono::seconds>(recovery_wait_));
    auto const until = std::chrono::steady_clock::now() + timeout;
    while (work_during(is_frozen)) {
        if (std::chrono::steady_clock::now() > until) {
            fail_with(ExitCode::environment,
                      "broker {} does not answer {} s after its resume command; "
                      "--recovery-wait allows more time",
                      brokers_[broker].id, timeout.count());
        }
    }
}

void ForeignBrokers::resume(std::uint32_t broker) {
    State& state = states_[broker];
    if (state.is_paused) {
        bool const has_run = is_ready(state.probe) && state.probe.get()->has_answered();
        act("resume", broker, [&state] { state.is_paused = false; });
        if (has_run) {
            fail_with(ExitCode::environment, "broker {} still answered after its pause command",
                      brokers_[broker].id);
        }
        if (state.life == State::Life::serves) {
            state.may_be_paused = true;
            await_resumed(broker);
            state.may_be_paused = false;
        }
    }
    if (std::exchange(state.owes_stop, false)) {
        stop(broker);
    }
}

void ForeignBrokers::retire(State state) {
    auto const is_over = [](const auto& future) { return !future.valid() || is_ready(future); };
    std::erase_if(retired_,
                  [&](const State& old) { return is_over(old.accepts) && is_over(old.probe); });
    retired_.push_back(std::move(state));
}

void ForeignBrokers::restore(std::uint32_t broker) {
    State& state = states_[broker];
    if (state.life == State::Life::doubtful) {
        BrokerProbe probe{cluster_, brokers_[broker]};
        if (!probe.answers() && !(state.is_paused ? probe.has_connected() : probe.has_answered())) {
            state = State{.life = State::Life::down};
        }
    }
    if (state.life == State::Life::doubtful) {
        say(
            fmt::format("brokersim: broker {} runs, but its last command may still end it; then "
                        "start it yourself\n",
                        brokers_[broker].id));
    } else if (state.may_be_paused) {
        say(fmt::format("brokersim: broker {} may still be paused\n", brokers_[broker].id));
    } else if (state.life == State::Life::down || state.is_paused) {
        say(fmt::format("brokersim: restoring broker {}; please wait\n", brokers_[broker].id));
    }
    state.owes_stop = false;
    resume(broker);
    start(broker);
}

ForeignBrokers::~ForeignBrokers() {
    for (std::uint32_t broker = 0; broker < states_.size(); ++broker) {
        try {
            restore(broker);
        } catch (const std::exception& error) {
            say(fmt::format("brokersim: broker {} is left as it is: {}\n", brokers_[broker].id,
                            error.what()));
        }
    }
}

BrokerState ForeignBrokers::look(std::uint32_t broker) {
    State::Life& life = states_[broker].life;
    std::future<bool>& accepts = states_[broker].accepts;
    if (life == State::Life::starts) {
        // Check in another thread: a distant or silent host must not hold up the clients, which
        // share this thread.
        if (!accepts.valid()) {
            accepts = std::async(std::launch::async, is_answering, cluster_, brokers_[broker]);
        } else if (is_ready(accepts) && accepts.get()) {
            life = State::Life::serves;
        }
    }
    BrokerState seen;
    seen.accepts_clients = life == State::Life::serves;
    if (life == State::Life::down) {
        seen.ended = "stopped by its command";
        seen.ended_well = true;
    }
    return seen;
}

}  // namespace brokersim
