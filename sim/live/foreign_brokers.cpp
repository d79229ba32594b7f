// Finds the brokers of a cluster, and runs the commands that act on them.
#include "sim/live/foreign_brokers.h"

#include "files/escape.h"
#include "sim/live/background.h"
#include "sim/live/broker_socket.h"
#include "sim/live/kafka.h"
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

class LastTrouble final : public KafkaReports {
public:
    void troubled(const char* why) override { text = why; }
    std::string text;
};

/// Explains why the cluster gave no metadata. trouble: librdkafka's last error; empty if there was
/// none.
std::string why_silent(const std::string& trouble) {
    auto const says = [&trouble](std::string_view words) {
        return trouble.find(words) != std::string::npos;
    };
    if (says("security.protocol")) {
        return "it closes the connection, as brokers do that ask for authentication or TLS, which "
               "these clients do not have";
    }
    if (trouble.empty() || says("Invalid response size")) {
        return "something listens there that does not speak the Kafka protocol";
    }
    // librdkafka's error reads "HOST:PORT/bootstrap: REASON (after 0ms in state CONNECT)".
    constexpr std::string_view before = "bootstrap: ";
    std::size_t const name = trouble.find(before);
    std::size_t const begin = name == std::string::npos ? 0 : name + before.size();
    return trouble.substr(begin, trouble.find(" (after ", begin) - begin);
}

/// Rejects a broker with an invalid id or address, since these values reach the user's shell
/// commands and the programs that the commands start.
void check_address(const BrokerAddress& broker) {
    if (!is_host(broker.host)) {
        fail_with(ExitCode::environment,
                  "the cluster advertises broker {} at '{}', which is no DNS name or IP address",
                  broker.id, visible(broker.host));
    }
    if (broker.id < 0 || !std::in_range<std::uint16_t>(broker.port)) {
        fail_with(ExitCode::environment,
                  "the cluster advertises broker {} at port {}; ids begin at 0, "
                  "and ports range from 0 to 65535",
                  broker.id, broker.port);
    }
}

bool is_answering(const BrokerAddress& broker) {
    return BrokerSocket{broker}.answers();
}

/// Whether the process at the other end still answers three seconds from now.
bool survives(const BrokerSocket& socket) {
    using namespace std::chrono_literals;
    auto const until = std::chrono::steady_clock::now() + 3s;
    for (; socket.answers(); std::this_thread::sleep_for(50ms)) {
        if (std::chrono::steady_clock::now() > until) {
            return true;
        }
    }
    return false;
}

std::unique_ptr<BrokerSocket> ask_paused(const BrokerAddress& broker) {
    // Wait for the pause to take hold: the broker's threads may keep running until one of them has
    // handled the signal.
    std::this_thread::sleep_for(std::chrono::milliseconds{200});
    auto socket = std::make_unique<BrokerSocket>(broker);
    socket->greet();
    return socket;
}

}  // namespace

std::vector<BrokerAddress> brokers_of(const std::string& cluster, const std::string& topic) {
    constexpr int timeout_ms = 5'000;
    LastTrouble trouble;
    KafkaClient const client =
        connect_kafka(RD_KAFKA_PRODUCER, cluster, "brokersim-look", {}, &trouble);
    // Name one topic, which need not exist: otherwise librdkafka would ask for all topics.
    KafkaMetadata const answer =
        ask_metadata(client.get(), topic.empty() ? "brokersim-look" : topic, timeout_ms);
    rd_kafka_poll(client.get(), 0);
    if (!answer) {
        fail_with(ExitCode::environment, "no Kafka broker answers at {}: {}", cluster,
                  why_silent(trouble.text));
    }
    std::vector<BrokerAddress> brokers;
    for (const auto& one : listed((*answer)->brokers, (*answer)->broker_cnt)) {
        check_address(brokers.emplace_back(BrokerAddress{one.id, one.host, one.port}));
    }
    std::ranges::sort(brokers, {}, &BrokerAddress::id);
    return brokers;
}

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
    auto socket = std::async(std::launch::async,
                             [&] { return std::make_unique<BrokerSocket>(brokers_[broker]); });
    act(action, broker, [&] { retire(std::exchange(state, State{.life = State::Life::down})); });
    if (work_during([&] { return survives(*socket.get()); })) {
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
        state.probe = std::async(std::launch::async, ask_paused, brokers_[broker]);
    }
}

void ForeignBrokers::await_resumed(std::uint32_t broker) const {
    using namespace std::chrono_literals;
    auto const is_frozen = [&] {
        BrokerSocket const socket{brokers_[broker]};
        if (!socket.is_connected() || socket.answers()) {
            return false;
        }
        // Avoid a busy loop when a port forwarder accepts the connection and closes it at once.
        std::this_thread::sleep_for(50ms);
        return true;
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
        bool const has_run = is_ready(state.probe) && state.probe.get()->has_answer();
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
    if (state.life == State::Life::doubtful &&
        !(state.is_paused ? BrokerSocket{brokers_[broker]}.is_connected()
                          : is_answering(brokers_[broker]))) {
        state = State{.life = State::Life::down};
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
            accepts = std::async(std::launch::async, is_answering, brokers_[broker]);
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
