// LiveRun: one round of a scenario on real brokers with real clients.
//
// It uses the same fault engine, workload and judge as a simulated run; processes, sockets and
// clients are real. The scheduler holds the pending work, and follows this machine's clock.
#pragma once

#include "sim/clients/setting.h"
#include "sim/live/broker_socket.h"
#include "sim/live/earlier_rounds.h"
#include "sim/live/kafka_access.h"
#include "sim/live/playable.h"
#include "sim/live/send_limit.h"
#include "sim/run.h"
#include "sim/trace.h"

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace brokersim {

class Brokers;
class Proxies;

/// The brokers that a round uses, and how clients reach them.
struct LiveStage {
    std::unique_ptr<Proxies> proxies;  // nullptr: clients reach the brokers directly
    std::unique_ptr<Brokers> brokers;
    KafkaAccess access;                     // of the clients
    KafkaAccess watch;                      // where the round polls metadata, bypassing any proxies
    std::vector<BrokerAddress> direct;      // of n1, n2, .., also bypassing them
    std::vector<BrokerAddress> advertised;  // the same brokers, as their metadata names them
    SendLimit limit{UINT64_MAX};

    /// Whether this program has configured and started the brokers, and stops them at the end.
    [[nodiscard]] bool is_own() const { return proxies != nullptr; }
};

struct LiveRound {
    const Scenario& scenario;
    std::uint64_t seed;
    const Adapted& adapted;
    const EarlierRounds& earlier;
    TraceSink& timeline;  // receives a line for each event
    /// Creates the round's brokers and proxies. on_arrival: the proxies call it when bytes reach a
    /// broker.
    std::function<LiveStage(const Setting&, std::function<void(std::uint32_t)> on_arrival)> build;
    std::function<bool()> interrupted;
    std::optional<Duration> recovery_wait;  // the value of --recovery-wait

    /// The timeout for each stage of the cluster's recovery.
    [[nodiscard]] Duration timeout() const { return recovery_wait.value_or(default_timeout); }
    static constexpr Duration default_timeout{60'000'000'000};
};

struct LiveOutcome {
    RunResult result;
    std::string history;  // brokersim-history/1
    FinalLogs logs;
    /// Whether a leader changed, if the scenario is about a failover.
    std::optional<bool> had_failover;
    bool has_recovered = true;                // the cluster recovered in time after the faults
    bool has_vanished = false;                // a partition has vanished from the cluster
    std::vector<std::string> staying_groups;  // that an existing cluster has not deleted
};

/// Plays the round and judges it. Throws CommandError if it cannot be played.
LiveOutcome play_live(const LiveRound& round);

}  // namespace brokersim
