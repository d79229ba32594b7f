// LiveRun: one round of a scenario on real brokers with real clients.
//
// The same fault engine, workload and judge as in a simulated run; processes, sockets and clients
// are real. The scheduler holds what is due, and time is that of this machine.
#pragma once

#include "sim/live/earlier_rounds.h"
#include "sim/live/playable.h"
#include "sim/live/send_limit.h"
#include "sim/run/run.h"
#include "sim/world/setting.h"

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace brokersim {

class Brokers;
class Proxies;

/// Whose brokers a round uses, and how clients reach them.
struct LiveStage {
    std::unique_ptr<Proxies> proxies;  // nullptr: clients reach the brokers directly
    std::unique_ptr<Brokers> brokers;
    std::string watch_addresses;            // where the round itself asks for leaders
    std::vector<std::int32_t> ids;          // that the cluster gives to the brokers
    std::vector<std::uint16_t> ports;       // of brokers on this machine, past the proxies
    std::vector<std::string> each_address;  // of the brokers of a cluster, which may lose topics
    /// This program has configured and started the brokers, and stops them at the end.
    bool is_own = true;
    SendLimit limit{UINT64_MAX};
};

struct LiveRound {
    const Scenario& scenario;
    std::uint64_t seed;
    const Adapted& adapted;
    const EarlierRounds& earlier;
    /// Makes the stage once the parts that it needs exist. on_arrival: for its proxies.
    std::function<LiveStage(const Setting&, std::function<void(std::uint32_t)> on_arrival)> build;
    std::function<bool()> interrupted;
    std::optional<Duration> recovery_wait;  // of the user

    /// How long a step of the cluster's recovery may take.
    [[nodiscard]] Duration patience() const { return recovery_wait.value_or(usual_patience); }
    static constexpr Duration usual_patience{60'000'000'000};
};

struct LiveOutcome {
    RunResult result;
    std::string history;   // brokersim-history/1
    std::string timeline;  // a line per event
    FinalLogs logs;
    /// Whether a leader changed, if the scenario is about a failover.
    std::optional<bool> had_failover;
    bool has_recovered = true;  // in time after the faults
    bool has_vanished = false;  // a partition
};

/// Plays the round and judges it. Throws LiveError if it cannot be played.
LiveOutcome play_live(const LiveRound& round);

}  // namespace brokersim
