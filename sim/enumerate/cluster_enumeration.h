// ClusterEnumeration: every simultaneous power loss of a small cluster. At each instant at which
// some disk operation is submitted or completed, all brokers lose power, and each disk keeps one of
// four variants of its unsynced writes. The run then continues with the real recovery, elections,
// clients and all checks to its verdict.
//
// If two variants leave a disk with the same file names and bytes, only one is played. (Equal log
// end, term and vote are not enough: a faulty recovery trips over the torn bytes after the log
// end.) The scenario's own faults are left out. No run is forked: a state is (seed, event, variant
// of each disk), and its run is played from the beginning, so any state can be played on its own.
#pragma once

#include "scenarios/src/format/scenario.h"
#include "sim/run.h"
#include "sim/world/power_cut.h"

#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim::enumeration {

inline constexpr std::uint32_t cluster_brokers_max = 3;
inline constexpr std::uint64_t cluster_records_max = 64;

/// One simultaneous power loss.
struct ClusterState {
    std::uint64_t event = 0;
    std::vector<Remains> remains;  // what each broker's disk keeps of its unsynced writes
};
/// For example "c120.keep.drop.max": after event 120, broker 1 keeps all unsynced data, broker 2
/// drops it, and broker 3 keeps all but a torn last sector.
std::string text_of(const ClusterState& state);
std::optional<ClusterState> parse_cluster_state(std::string_view text);

struct ClusterReport {
    std::uint64_t records = 0;    // records of the workload
    std::uint64_t written = 0;    // records that a broker had written by the last instant
    std::uint64_t instants = 0;   // events with disk I/O, up to the end of the run phase
    std::uint64_t states = 0;     // instants x four variants of each disk
    std::uint64_t played = 0;     // distinct states, each of which was played
    std::uint64_t undecided = 0;  // played states that were void or inconclusive
    std::uint64_t hash = 0;       // combines the trace hashes of all played runs, in order
    std::optional<ClusterState> first_undecided;
    struct Row {
        std::string code;          // the rule that was violated first
        std::uint64_t states = 0;  // played states that violated this rule
        ClusterState first;
    };
    std::vector<Row> findings;  // in the order in which they were found

    [[nodiscard]] bool clean() const { return findings.empty(); }
};

class ClusterEnumeration {
public:
    /// watch: observes every run; may be nullptr.
    ClusterEnumeration(const Scenario& scenario, std::uint64_t seed, RunWatch* watch = nullptr)
        : scenario_{scenario}, seed_{seed}, watch_{watch} {}

    /// Plays all states. The error is a message that says why the scenario is too large.
    std::expected<ClusterReport, std::string> run();
    /// Plays one state. Requires fits(state).
    [[nodiscard]] RunResult play(const ClusterState& state) const;
    /// Whether the state belongs to this scenario and seed: its event has disk I/O, and the number
    /// of brokers matches.
    [[nodiscard]] bool fits(const ClusterState& state) const;
    /// Finds a state with the same finding in which as many disks as possible keep everything, and
    /// others lose everything rather than tear.
    [[nodiscard]] ClusterState shrink(const ClusterState& state, std::string_view code) const;

private:
    [[nodiscard]] std::vector<std::uint64_t> instants(reports::Timeline* timeline = nullptr) const;
    void visit(std::uint64_t event, std::uint32_t brokers, ClusterReport& report) const;
    static void note(const ClusterState& state, const RunResult& run, ClusterReport& report);

    const Scenario& scenario_;
    std::uint64_t seed_;
    RunWatch* watch_;
};

}  // namespace brokersim::enumeration
