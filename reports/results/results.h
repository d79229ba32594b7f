// Results of a campaign: one JSON line per chunk of seeds, and one per seed that did not pass.
//
//   {"v":1,"type":"start",...}    the process that wrote this file, and its campaign
//   {"v":1,"type":"seed",...}     a seed that failed, was void or inconclusive, or broke its worker
//   {"v":1,"type":"chunk",...}    64 seeds of one scenario; counts only if this line exists
//   {"v":1,"type":"recheck",...}  the same chunk in another process: equal or not
//   {"v":1,"type":"trouble",...}  a problem of the machine: out of memory, killed
//   {"v":1,"type":"pin",...}      a pinned failure that was replayed before the first seed
//   {"v":1,"type":"end",...}      why the writer stopped
// A guided search adds chunks of at most 64 runs, and the lines of reached_code.h.
// A line is written by one write() to a file opened for appending, so a kill loses at most the
// current line. Seeds and hashes are strings. Merge reads the lines.
#pragma once

#include "reports/judge/check_counts.h"
#include "reports/results/manifest.h"
#include "reports/results/reached_code.h"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim::reports {

/// Counts for one kind of fault.
struct FaultTally {
    std::uint64_t scheduled = 0;
    std::uint64_t fired = 0;
    std::uint64_t due = 0;  // faults that fired and had a target, and so should have taken effect
    std::uint64_t effective = 0;
    friend bool operator==(const FaultTally&, const FaultTally&) = default;
};

/// An expectation that must hold in a share of the seeds, summed over some.
struct ShareSums {
    std::string that;
    std::uint64_t at_least_ppb = 0;
    std::uint64_t seeds_min = 0;  // fewer do not judge it
    std::uint64_t seeds = 0;
    std::uint64_t held = 0;
    std::uint64_t missed_in = 0;  // one seed in which it did not hold, if `held` is below `seeds`

    /// Why it is broken; empty if it is not.
    [[nodiscard]] std::string breach() const;
};

/// The result of a seed that is written to the result file.
struct SeedResult {
    std::string scenario;
    std::string scenario_hash;
    std::string mutant;
    std::uint64_t k = 0;
    std::uint64_t seed = 0;
    std::string verdict;
    bool expected = false;  // ended as its scenario expects
    std::vector<std::string> violated;
    std::string signature;
    std::string summary;
    std::uint64_t trace_hash = 0;
    std::uint64_t events = 0;
    std::int64_t virtual_ns = 0;
    std::int64_t found_ns = 0;  // virtual time of the first finding; 0: none or unknown
    std::int64_t wall_ns = 0;
    std::int64_t acked = 0;
    std::uint64_t asked = 0;       // messages that the scenario asks for
    std::uint64_t never_sent = 0;  // requested messages that the run had no time to send
    std::int64_t lost = 0;
    std::int64_t duplicated = 0;
    std::map<std::string, FaultTally> faults;  // by kind
    std::vector<std::uint32_t> probes;         // probes that were reached
    CheckCounts checks;
    /// Indexes of the reached probes in CampaignScenario::sometimes.
    std::vector<std::uint32_t> sometimes;
    std::vector<std::string> symptoms;  // RunResult::symptom_names()
    /// Symptoms that the failure resembles: RunResult::resemblances().
    std::vector<std::string> resembles;
    /// The seed comes from the scenario's own list, so another scenario may run the same seed.
    bool listed = false;
    std::string variation = {};      // by which the run derives from that of the seed
    std::string damage = {};         // of a failure: client_damage(); empty: clients saw none
    std::string mechanism = {};      // of a failure: Diagnosis::mechanism
    std::int64_t cpu_ns = 0;         // 0: not measured
    std::uint64_t lost_legally = 0;  // messages whose loss the settings or the damage excuse
    bool is_excused = false;         // RunResult::is_excused
    std::vector<ShareSums> shares = {};
};
/// Whether the run was cut off by its time limit; another run of the same seed might finish.
[[nodiscard]] inline bool is_cut_off(const SeedResult& seed) {
    return seed.trace_hash == 0 && seed.verdict == "inconclusive";
}
/// wall: include the real time that the seed took, which differs between equal runs.
std::string to_json(const SeedResult& result, bool wall = true);

/// The counts for one kind of fault, summed over many seeds.
struct FaultSums {
    FaultTally elements;
    std::uint64_t seeds = 0;            // seeds that planned this kind
    std::uint64_t seeds_due = 0;        // seeds in which an effect was expected
    std::uint64_t seeds_effective = 0;  // seeds in which it took effect

    void add(const FaultTally& seed);
    void add(const FaultSums& other);
    friend bool operator==(const FaultSums&, const FaultSums&) = default;
};
/// Returns a warning if this kind of fault took effect too rarely; empty if it did not, or if too
/// few seeds had it to tell.
std::string weakness_of(std::string_view kind, const FaultSums& sums);

/// The chunks of a campaign's plan have lower numbers.
inline constexpr std::uint64_t first_search_chunk = std::uint64_t{1} << 40U;

/// The sums over the seeds of a chunk, or over several chunks.
struct ChunkResult {
    std::string scenario;
    std::string scenario_hash;
    std::string mutant;
    std::uint64_t chunk = 0;
    std::uint64_t seeds = 0;
    std::uint64_t passed = 0;
    std::uint64_t failed = 0;
    std::uint64_t voided = 0;
    std::uint64_t inconclusive = 0;
    std::uint64_t expected = 0;  // seeds that ended as the scenario expects
    std::uint64_t fold = 0;      // order-dependent hash over the trace hashes
    std::uint64_t events = 0;
    std::int64_t virtual_ns = 0;
    std::int64_t wall_ns = 0;
    std::int64_t acked = 0;
    std::uint64_t asked = 0;
    std::uint64_t never_sent = 0;
    std::map<std::string, FaultSums> faults;
    std::vector<std::uint32_t> probes;  // the probes that some seed reached, ascending
    CheckCounts checks;
    /// Indexes of the reached probes in CampaignScenario::sometimes.
    std::vector<std::uint32_t> sometimes;
    std::uint64_t cut_off = 0;  // inconclusive seeds that hit the time limit
    std::uint64_t listed = 0;   // seeds that came from the scenario's own list
    std::int64_t cpu_ns = 0;    // 0: not measured
    /// For each of `probes`, the number of seeds that reached it; may be missing.
    std::vector<std::uint64_t> probe_seeds = {};
    std::uint64_t lost_legally = 0;
    std::uint64_t excused = 0;  // seeds with SeedResult::is_excused
    std::vector<ShareSums> shares = {};

    void add(const SeedResult& seed);
    /// Leaves the scenario, the number and `fold` as they are. A probe whose seeds `more` has not
    /// counted gets 0 in `probe_seeds`.
    void add(const ChunkResult& more);
    /// Whether its scenario must not pass.
    [[nodiscard]] bool is_canary(const Manifest& manifest) const;
    /// Whether its runs come from a corpus, and so are no sample of the scenario.
    [[nodiscard]] bool is_searched() const { return chunk >= first_search_chunk; }
};
std::string to_json(const ChunkResult& result, bool wall = true);

/// The result of running a chunk again in another process, to check determinism.
struct Recheck {
    std::uint64_t chunk = 0;
    bool equal = true;
    std::string detail;
};
std::string to_json(const Recheck& recheck);

/// A problem of the machine that hit a seed, such as running out of memory.
struct Trouble {
    std::string scenario;
    std::uint64_t seed = 0;
    std::string what;
    std::optional<std::uint64_t> chunk = {};  // the seed's chunk; may be missing
};
std::string to_json(const Trouble& trouble);

/// The replay of a pinned failure.
struct PinResult {
    /// In order of severity. stale: the pin proves nothing. differs: its replays disagree.
    enum class Outcome : std::uint8_t { ok, stale, failed, differs };
    std::string path;
    Outcome outcome = Outcome::ok;
    std::string text;  // the outcome in words

    /// The texts by which result files identify pins that were not replayed.
    static constexpr const char* machine_failed =
        "not replayed, because the machine failed: keep the pin";
    static constexpr const char* unreadable = "it cannot be read";
    [[nodiscard]] bool was_replayed() const { return text != machine_failed && text != unreadable; }
};
/// Keeps the worst result of each pin, by path. A replayed result always supersedes one that was
/// not replayed.
void add_pin(std::map<std::string, PinResult>& pins, const PinResult& pin);
std::string to_json(const PinResult& pin);

std::string start_line(const Manifest& manifest, std::string_view host, std::int64_t pid,
                       std::uint32_t attempt);
std::string code_line(const ReachedCode& code);
std::string reached_line(std::int64_t elapsed_ns, const std::vector<FileAndLine>& lines);
std::string end_line(std::string_view reason, std::uint64_t seeds);

}  // namespace brokersim::reports
