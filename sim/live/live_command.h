// `brokersim live`: plays scenarios on real brokers, round by round.
#pragma once

#include "sim/process/exit_code.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace brokersim {

struct LiveCommand {
    std::vector<std::string> scenarios;
    std::optional<std::uint64_t> seed;
    std::uint64_t rounds = 1;
    std::uint64_t jobs = 1;            // rounds at a time
    std::vector<std::string> without;  // words of what machines cannot play
    std::string brokerd;               // executable; empty: the one beside this program
    std::string out = "runs/live";
    bool keep = false;  // also of rounds that ended as expected, and the brokers' data
    bool json = false;
    bool verbose = false;
    bool quiet = false;
    bool dry_run = false;
    /// SCENARIO[:SEEDS]: names the probes that only real brokers reached, and none of these runs.
    std::string against;
    double stretch = 1;  // factor on the times of the scenarios
    std::optional<std::int64_t> recovery_wait_ns;

    // Brokers that already run.
    std::string cluster;                // HOST:PORT[,..]; empty: brokers of this program
    std::string topic;                  // an empty topic to use; empty: makes its own
    std::uint64_t rate = 1'000;         // messages per second at most
    std::vector<std::string> commands;  // ACTION=COMMAND, for faults
};

ExitCode live_command(const LiveCommand& command);

}  // namespace brokersim
