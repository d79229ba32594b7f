// Summary: what a campaign found, computed from the merged results alone.
#pragma once

#include "reports/results/merge.h"
#include "reports/results/results.h"
#include "reports/results/triage.h"

#include <cstdint>
#include <set>
#include <string>
#include <vector>

namespace brokersim::reports {

// Discovery: how the number of probes or bugs that a campaign has seen grows with its runs.
//
// Ecologists' estimators for species apply, as Böhme shows in "STADS: Software Testing as Species
// Discovery" (2018). They need only the number of runs that showed each thing, so shards and the
// order of the runs do not matter.

struct Discovery {
    std::uint64_t certain = 0;             // things that any campaign sees, whatever its length
    std::vector<std::uint64_t> sightings;  // for each other thing, the runs that showed it

    /// How many things a campaign sees on average with this share of the runs (rarefaction).
    [[nodiscard]] double seen_with(double share) const;
    /// How many more things twice the runs would see (Chao's estimator).
    [[nodiscard]] double more_if_doubled() const;
    [[nodiscard]] std::uint64_t seen_once() const;
};

/// A range of chunks that are missing, within one shard.
struct Hole {
    std::uint64_t first = 0;
    std::uint64_t last = 0;
    std::uint32_t shard = 0;  // index of the shard, from 0
};

/// A known finding looks fixed once its scenario has run this many seeds without it: with 95 %
/// confidence it then occurs in fewer than 1 % of seeds.
inline constexpr std::uint64_t seeds_for_fixed = 300;

struct Summary {
    Manifest manifest;
    /// Paths of the original scenario files, by hash; set by the caller.
    std::map<std::string, std::string> scenario_files;
    std::uint64_t chunks = 0;
    ChunkResult total;                             // of the scenarios that must pass
    std::map<std::string, ChunkResult> scenarios;  // of each of these, by name
    /// `total` without the runs of a corpus. Those are no sample of their
    /// scenarios, so no estimate and no doubt about a scenario rests on them.
    ChunkResult sampled;
    /// The scenarios that must not pass: each plants a bug that must be found, must violate a
    /// property, or must be void. If no seed of one ends as expected, the campaign proves nothing.
    std::vector<ChunkResult> canaries;
    /// Scenarios that name a property whose breach their settings excused in some run.
    std::set<std::string> excused;
    std::int64_t cpu_ns = 0;  // of all runs, those of canaries included
    std::string today;
    std::vector<SummaryBug> bugs;  // of scenarios without a planted bug; see Triage::bugs
    std::optional<Comparison> comparison;
    ProbesByScenario probe_shares;  // of the scenarios that get more seeds in a longer campaign
    Discovery probe_discovery;
    Discovery bug_discovery;
    std::map<std::string, std::string> probe_places;  // "FILE:LINE" by probe; set by the caller
    std::vector<SummaryFinding> planted;              // from scenarios with a planted bug
    std::vector<std::string> looks_fixed;  // known findings that their scenario no longer shows
    /// Whether an entry of looks_fixed names no scenario, so that the seeds of all scenarios
    /// counted as evidence of its fix.
    bool fixed_in_any = false;
    /// Known findings that did not occur, in too few seeds to look fixed.
    std::vector<std::string> not_seen;
    std::vector<std::string> weak_faults;  // kinds of fault that rarely took effect
    std::string not_simulated;             // text, set by the caller
    std::vector<std::string> probes_missed;
    std::vector<std::string> broken_shares;  // ShareSums::breach() of each, with its scenario
    /// Probes that a scenario requires (`sometimes`) but no seed reached.
    std::vector<std::string> never_reached;
    std::uint64_t rechecked = 0;
    /// How chunks differed when they were rerun to check determinism.
    std::vector<std::string> differences;
    std::vector<Hole> holes;
    std::vector<Trouble> troubles;
    std::vector<PinResult> bad_pins;
    std::vector<std::string> refused;  // results that are damaged, or of another campaign
    std::vector<std::string> stopped;  // shards that ended before their work was done
    bool nothing_ran = false;  // no seed ran, or only canaries although there are other scenarios
    bool never_searched = false;      // scenarios ran, but none of the swarms
    std::uint64_t findings_lost = 0;  // chunks with a failed seed that has no "seed" line
    std::uint64_t torn = 0;
    std::uint64_t duplicates = 0;
    Untested untested;

    [[nodiscard]] std::uint64_t red_bugs() const;  // the number of bugs that are not tolerated
    /// Whether it has such a bug, or a Problem.
    [[nodiscard]] bool is_red() const;
    [[nodiscard]] CampaignStamp stamp() const { return {manifest.commit, manifest.began}; }
    /// The signatures with which the planted bug of a canary showed.
    [[nodiscard]] std::vector<std::string> signatures_of(const ChunkResult& canary) const;
    [[nodiscard]] bool has_seeds_of(const CampaignScenario& scenario) const;
    /// The names of the scenarios of which the results hold no seed.
    [[nodiscard]] std::vector<std::string> without_seeds() const;
    /// Whether each scenario that must pass had a seed. If not, no estimate holds for the campaign.
    [[nodiscard]] bool sampled_all() const;
    /// Why the campaign is too weak to trust: more than 1 % of the seeds proved nothing, a kind of
    /// fault hardly ever took effect, a required probe (`sometimes`) was never reached, settings
    /// excused a property that must hold, or no swarm ran.
    [[nodiscard]] std::vector<std::string> gaps_in_proof() const;
    [[nodiscard]] bool proves_too_little() const { return !gaps_in_proof().empty(); }
};

/// A reason, other than a bug, why a campaign fails. Every report lists these problems, and the
/// exit code follows from their kinds.
struct Problem {
    enum class Kind : std::uint8_t { failure, nondeterminism, incomplete, nothing_ran, unproven };
    Kind kind;
    std::string name;  // "canary NAME", "pin PATH", "determinism", "completeness" or "proof"
    std::string text;
    std::string file = {};  // the file that the problem concerns; may be empty
};
std::vector<Problem> problems_of(const Summary& summary);

/// holes: the missing chunks, which the caller derives from the seed plan.
Summary summarise(const Merge& merge, const Manifest& manifest, const Background& background,
                  std::vector<Hole> holes);

/// One JSON object with everything.
std::string summary_json(const Summary& summary);
/// JUnit: a suite per scenario, with a case for all seeds that passed. Each bug is one failed case,
/// in the scenario of its shortest seed; in other scenarios it is skipped, as known findings are.
/// The first line of a failure is the command that reproduces it.
/// A last suite has a case for each problem, so the file has a
/// failure if and only if the campaign is not green.
std::string junit_xml(const Summary& summary);
/// GitHub Actions annotations: an error per bug or problem, at most ten, and a count of the rest.
std::string annotations(const Summary& summary);

/// The command that replays a seed with the sources at hand.
std::string replay_command(const Manifest& manifest, const SeedResult& seed);
/// The command that reproduces a seed in any clone, at the commit that found it.
std::string repro_command(const Manifest& manifest, const SeedResult& seed);
/// The folder below which this seed's bundle is filed, relative to the campaign's folder.
std::string bundles_root(const SeedResult& seed);
/// The folder of this seed's bundle, relative to the campaign's folder.
std::string bundle_path(const SeedResult& seed);

}  // namespace brokersim::reports
