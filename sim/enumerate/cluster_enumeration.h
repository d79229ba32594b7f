// The enumeration of a small cluster. At each instant at which some disk operation is submitted or
// completed, all brokers lose power, and each disk keeps one of four variants of its unsynced
// writes. The run then continues with the real recovery, elections, clients and all checks to its
// verdict. The scenario's own faults are left out.
//
// If two variants leave a disk with the same file names and bytes, only one is played. Equal log
// end, term and vote are not enough: a faulty recovery trips over torn bytes after the log's end.
#pragma once

#include "scenarios/src/format/scenario.h"
#include "sim/engine/run_watch.h"
#include "sim/enumerate/findings.h"
#include "sim/run.h"
#include "sim/world/power_cut.h"

#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim::enumeration {

/// Named like "c120.keep.drop.max": after event 120, broker 1 keeps all unsynced data, broker 2
/// drops it, and broker 3 keeps all but a torn last sector.
struct ClusterState {
    PowerCut cut;

    static std::optional<ClusterState> parse(std::string_view name);
    [[nodiscard]] std::string text() const;
    /// A disk that keeps everything is simpler than one that drops it, and that than a torn one.
    [[nodiscard]] std::vector<ClusterState> simpler() const;
};

struct ClusterPlan {
    const Scenario& scenario;
    std::uint64_t seed;
    RunWatch* watch;  // observes every run; may be nullptr
    std::string (*describe_failure)(const RunResult&);
};

struct ClusterReport {
    std::uint64_t records = 0;    // of the workload
    std::uint64_t written = 0;    // records that a broker had written by the last instant
    std::uint64_t instants = 0;   // events with disk I/O, up to the end of the run phase
    std::uint64_t states = 0;     // instants x four variants of each disk
    std::uint64_t played = 0;     // distinct states
    std::uint64_t undecided = 0;  // played states that were void or inconclusive
    std::uint64_t hash = 0;       // of the trace hashes of all played runs, in order
    std::string first_undecided;  // "state NAME is inconclusive: WHY"; empty: none
    std::vector<Finding> findings;
};

/// The error says why the scenario is too large.
std::expected<ClusterReport, std::string> enumerate_cluster(const ClusterPlan& plan);

/// Plays one state, with its story. Returns nullopt if the plan has no such state.
std::optional<Played> play(const ClusterPlan& plan, const ClusterState& state);

}  // namespace brokersim::enumeration
