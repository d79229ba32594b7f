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
    std::uint64_t jobs = 1;            // rounds played in parallel
    std::vector<std::string> without;  // values of --without: what to leave out (playable.h)
    std::string brokerd;               // executable; empty: the one beside this program
    std::string previous_brokerd;      // executable for BrokerVersion::previous
    std::string out = "runs/live";
    bool keep = false;  // keep the files of all rounds, and the brokers' data
    bool json = false;
    bool verbose = false;
    bool quiet = false;
    bool dry_run = false;
    /// SCENARIO[:SEEDS] to simulate, in order to list the probes that only the real brokers
    /// reached.
    std::string against;
    double stretch = 1;  // factor on the times of the scenarios
    std::optional<std::int64_t> recovery_wait_ns;

    // Options for an existing cluster.
    std::string cluster;                // HOST:PORT[,..]; empty: those of the properties
    std::string properties;             // the path of a file for kcat -F
    std::string topic;                  // an empty topic to use; empty: each round creates its own
    std::uint64_t rate = 1'000;         // messages per second at most
    std::vector<std::string> commands;  // ACTION=COMMAND, for faults

    /// If not, the command starts local brokerd processes.
    [[nodiscard]] bool has_cluster() const { return !cluster.empty() || !properties.empty(); }
};

ExitCode live_command(const LiveCommand& command);

}  // namespace brokersim
