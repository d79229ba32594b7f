// Results of a campaign: one JSON line per chunk of seeds, and one per seed that did not pass.
//
//   {"v":1,"type":"start",...}    who wrote this file, of which campaign
//   {"v":1,"type":"seed",...}     a seed that failed, was void or inconclusive, or broke its worker
//   {"v":1,"type":"chunk",...}    64 seeds of one scenario; counts only if this line exists
//   {"v":1,"type":"recheck",...}  the same chunk in another process: equal or not
//   {"v":1,"type":"trouble",...}  a problem of the machine: out of memory, killed
//   {"v":1,"type":"pin",...}      a pinned failure that was replayed before the first seed
//   {"v":1,"type":"end",...}      why the writer stopped
// A line is written by one write() to a file opened for appending, so a kill loses at most the
// current line. Seeds and hashes are strings.
#pragma once

#include "reports/judge/check_counts.h"

#include <tl/expected.hpp>

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim::reports {

/// What a campaign records about one of its scenarios.
struct CampaignScenario {
    std::string name;
    std::string path;
    std::string hash;
    std::string mutant;   // the planted bug; empty: none
    std::string expects;  // "holds", "violates X", "voids"
    std::uint64_t weight = 1;
    std::uint64_t seeds_first = 1;  // seeds of its first chunk
    bool drawn = false;             // gets further chunks from the remaining budget
    /// Probes that some seed must reach, once `sometimes_after` seeds have run.
    std::vector<std::string> sometimes;
    std::uint64_t sometimes_after = 0;
    std::uint64_t chunks_reserved = 0;             // further chunks of a scenario that is not drawn
    std::vector<std::uint64_t> listed_seeds = {};  // by its file; it opens with them
    /// Its opening chunks begin here, or behind those of the scenario before it if that is later.
    std::uint64_t first_chunk = 0;

    /// Whether it must not pass: it plants a bug, must violate a property, or must be void.
    [[nodiscard]] bool is_canary() const {
        return !mutant.empty() || expects == "voids" || expects.starts_with("violates ");
    }
    friend bool operator==(const CampaignScenario&, const CampaignScenario&) = default;
};

/// What a shard needs to run its part, and a merge needs to find missing parts.
struct Manifest {
    std::uint64_t campaign_seed = 0;
    std::uint64_t seeds = 0;  // total number of seeds; 0: as many as the time allows
    std::uint32_t shard = 0;  // from 0
    std::uint32_t shards = 1;
    std::string source;
    std::string commit;
    bool dirty = false;
    std::string build;
    bool canaries = true;
    std::int64_t budget_ns = 0;   // of each shard; 0: no time limit, or an older campaign
    std::string note;             // why it is not divided, if a job scheduler numbers it
    std::uint64_t not_built = 0;  // scenarios left out, because their planted bugs are not built
    std::vector<CampaignScenario> scenarios;
    // Options on which the verdict depends, if they were given; --resume repeats them.
    std::string known;
    std::optional<std::int64_t> timeout_ns;
    std::optional<std::uint64_t> memory_mib;
    std::string directory;          // where relative paths begin; empty in older campaigns
    std::vector<std::string> pins;  // the first shard must replay them; none in older campaigns
};
/// Hashes of the scenarios that must not pass.
std::set<std::string> canary_hashes(const Manifest& manifest);
std::string to_json(const Manifest& manifest);
tl::expected<Manifest, std::string> parse_manifest(std::string_view json);

/// Counts for one kind of fault.
struct FaultTally {
    std::uint64_t scheduled = 0;
    std::uint64_t fired = 0;
    std::uint64_t due = 0;  // of these, had a target, so that an effect was expected
    std::uint64_t effective = 0;
    friend bool operator==(const FaultTally&, const FaultTally&) = default;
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
    std::uint64_t never_sent = 0;  // of them, those that the run had no time for
    std::int64_t lost = 0;
    std::int64_t duplicated = 0;
    std::map<std::string, FaultTally> faults;  // by kind
    std::vector<std::uint32_t> probes;         // probes that were reached
    CheckCounts checks;
    std::vector<std::uint32_t> sometimes;  // indexes of the reached ones in the scenario's list
    std::vector<std::string> symptoms;     // RunResult::symptom_names()
    std::vector<std::string> resembles;    // RunResult::resemblances()
    bool listed = false;  // by its scenario, so another scenario may have the same seed
};
/// Whether the run reached its time limit, which another run of the seed may not.
[[nodiscard]] inline bool is_cut_off(const SeedResult& seed) {
    return seed.trace_hash == 0 && seed.verdict == "inconclusive";
}
/// wall: include the real time that the seed took, which differs between equal runs.
std::string to_json(const SeedResult& result, bool wall = true);

/// The same counts over many seeds.
struct FaultSums {
    FaultTally elements;
    std::uint64_t seeds = 0;            // seeds that planned this kind
    std::uint64_t seeds_due = 0;        // seeds in which an effect was expected
    std::uint64_t seeds_effective = 0;  // seeds in which it took effect

    void add(const FaultTally& seed);
    void add(const FaultSums& other);
    friend bool operator==(const FaultSums&, const FaultSums&) = default;
};
/// Why a kind of fault took effect too rarely, once enough seeds had it; empty if it did not.
std::string weakness_of(std::string_view kind, const FaultSums& sums);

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
    std::vector<std::uint32_t> probes;  // reached by some seed, ascending
    CheckCounts checks;
    std::vector<std::uint32_t> sometimes;  // indexes of the reached ones in the scenario's list
    std::uint64_t cut_off = 0;             // of the inconclusive seeds
    std::uint64_t listed = 0;              // of the seeds, those that the scenario lists

    void add(const SeedResult& seed);
};
std::string to_json(const ChunkResult& result, bool wall = true);

struct Recheck {
    std::uint64_t chunk = 0;
    bool equal = true;
    std::string detail;
};
std::string to_json(const Recheck& recheck);

struct Trouble {
    std::string scenario;
    std::uint64_t seed = 0;
    std::string what;
    std::optional<std::uint64_t> chunk = {};  // older files do not name it
};
std::string to_json(const Trouble& trouble);

/// The replay of a pinned failure.
struct PinResult {
    /// Ascending by how bad it is. stale: the pin proves nothing. differs: its replays disagree.
    enum class Outcome : std::uint8_t { ok, stale, failed, differs };
    std::string path;
    Outcome outcome = Outcome::ok;
    std::string text;  // the outcome in words

    /// Results files identify these stale pins by their texts.
    static constexpr const char* machine_failed =
        "not replayed, because the machine failed: keep the pin";
    static constexpr const char* unreadable = "it cannot be read";
    [[nodiscard]] bool was_replayed() const { return text != machine_failed && text != unreadable; }
};
/// Keeps the worst result of each pin, by path. Any replay supersedes a result without one.
void add_pin(std::map<std::string, PinResult>& pins, const PinResult& pin);
std::string to_json(const PinResult& pin);

/// One line of any type. type: empty if the line is torn or not a result.
struct ResultLine {
    std::string type;
    SeedResult seed;
    ChunkResult chunk;
    Recheck recheck;
    Trouble trouble;
    PinResult pin;
    std::string source;         // of a start line
    std::string campaign_seed;  // of a start line
    std::string reason;         // of an end line
};
ResultLine parse_result_line(std::string_view line);

std::string start_line(const Manifest& manifest, std::string_view host, std::int64_t pid,
                       std::uint32_t attempt);
std::string end_line(std::string_view reason, std::uint64_t seeds);

}  // namespace brokersim::reports
