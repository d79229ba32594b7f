// Summary: what a campaign found, computed from the merged results alone.
#pragma once

#include "reports/results/known.h"
#include "reports/results/merge.h"
#include "reports/results/results.h"

#include <cstdint>
#include <string>
#include <vector>

namespace brokersim::reports {

struct SummaryFinding {
    enum class State : std::uint8_t { fresh, known, expired };
    SignatureRow row;
    State state = State::fresh;
    std::string group;         // group_of() its signature
    std::string bug;           // its bug according to bugs_of(); for a known finding, its group
    bool is_repeated = false;  // an earlier finding belongs to the same bug, and neither is known
    std::string note;          // issue and note of the known finding
    std::string shrunk;        // path of its shrunk scenario, relative to the campaign's folder
    std::string failure;       // the content of failure.txt in its bundle; empty: there is none
};
std::string_view name_of(SummaryFinding::State state);

/// A scenario that must not pass: it plants a bug that must be found, must violate a property, or
/// must be void. If a canary passes, a green campaign proves nothing.
struct Canary {
    std::string scenario;
    std::string mutant;  // the planted bug; empty: none
    std::uint64_t seeds = 0;
    std::uint64_t found = 0;
    [[nodiscard]] bool is_found() const { return found > 0; }
    std::vector<std::string> signatures;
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

/// Seed counts of one scenario that must pass.
struct ScenarioCounts {
    std::uint64_t seeds = 0;
    std::uint64_t failed = 0;
    std::uint64_t listed = 0;  // seeds that came from the scenario's own list
};

/// The runs that a guided search has chosen. Summary counts them among all others, but they are no
/// sample of their scenarios, so no estimate and no doubt about a scenario rests on them.
struct SearchCounts {
    std::uint64_t runs = 0;
    std::uint64_t passed = 0;
    std::uint64_t unproven = 0;  // void or inconclusive
};

struct Summary {
    Manifest manifest;
    /// Paths of the original scenario files, by hash; set by the caller.
    std::map<std::string, std::string> scenario_files;
    /// Number of seeds run; like the counts below, it covers only scenarios that must pass.
    std::uint64_t seeds = 0;
    std::uint64_t passed = 0;
    std::uint64_t failed = 0;
    std::uint64_t voided = 0;
    std::uint64_t inconclusive = 0;
    std::map<std::string, ScenarioCounts> scenarios;  // by name
    std::uint64_t chunks = 0;
    std::uint64_t events = 0;
    std::int64_t virtual_ns = 0;
    std::int64_t wall_ns = 0;  // sum over all workers
    std::int64_t acked = 0;
    std::uint64_t asked = 0;       // messages that the scenarios ask for
    std::uint64_t never_sent = 0;  // requested messages that the runs had no time to send
    /// Findings of scenarios without a planted bug: new ones first, grouped by bug.
    std::vector<SummaryFinding> findings;
    std::vector<SignatureRow> planted;  // from scenarios with a planted bug
    std::vector<Canary> canaries;
    std::vector<std::string> looks_fixed;  // known findings that their scenario no longer shows
    /// Whether an entry of looks_fixed names no scenario, so that the seeds of all scenarios
    /// counted as evidence of its fix.
    bool fixed_in_any = false;
    /// Known findings that did not occur, in too few seeds to look fixed.
    std::vector<std::string> not_seen;
    std::map<std::string, FaultSums> faults;
    std::vector<std::string> weak_faults;  // kinds of fault that rarely took effect
    std::string not_simulated;             // text, set by the caller
    std::vector<std::string> probes_missed;
    CheckCounts checks;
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
    SearchCounts searched;
    Untested untested;

    /// Whether too many of the planned seeds were void or inconclusive.
    [[nodiscard]] bool has_too_many_unproven() const;
    [[nodiscard]] std::uint64_t red() const;  // the number of signatures that are new or expired
    /// The number of probable bugs behind the signatures that red() counts.
    [[nodiscard]] std::uint64_t bugs() const;
    [[nodiscard]] bool canaries_found() const;
    [[nodiscard]] bool has_planted_bugs() const;
    [[nodiscard]] bool has_seeds_of(const CampaignScenario& scenario) const;
    /// The names of the scenarios of which the results hold no seed.
    [[nodiscard]] std::vector<std::string> without_seeds() const;
    /// Whether each scenario that must pass had a seed. If not, no estimate holds for the campaign.
    [[nodiscard]] bool sampled_all() const;
    [[nodiscard]] bool is_incomplete() const {
        return !holes.empty() || !refused.empty() || !stopped.empty();
    }
    /// Whether the campaign is too weak to trust: more than 1 % of the seeds proved nothing, a kind
    /// of fault hardly ever took effect, a required probe (`sometimes`) was never reached, or no
    /// swarm ran.
    [[nodiscard]] bool proves_too_little() const;
};

inline constexpr std::string_view never_searched_text =
    "no swarm ran, so the campaign did not search for new bugs";

/// A reason, other than a finding, why a campaign fails. Every report lists these problems.
struct Problem {
    std::string name;  // "canary NAME", "pin PATH", "determinism", "completeness" or "proof"
    std::string text;
    std::string file;  // the file that the problem concerns; may be empty

    [[nodiscard]] std::string line() const;
};
std::vector<Problem> problems_of(const Summary& summary);

/// today: "2026-03-31". holes: the missing chunks, which the caller derives from the seed plan.
Summary summarise(const Merge& merge, const Manifest& manifest,
                  const std::vector<KnownFinding>& known, std::string_view today,
                  std::vector<Hole> holes);

/// For a summary on a CI page: Markdown, at most 900 KB. If it is longer, whole sections are left
/// out and counted. Markup in names is escaped.
std::string summary_markdown(const Summary& summary);
/// One JSON object with everything.
std::string summary_json(const Summary& summary);
/// JUnit: a suite per scenario, with a case for all seeds that passed. Each bug is one failed case,
/// in the scenario of its shortest seed; in other scenarios it is skipped, as known findings are.
/// The first line of a failure is the command that reproduces it.
/// A last suite has a case for each problem, so the file has a
/// failure if and only if the campaign is not green.
std::string junit_xml(const Summary& summary, const Merge& merge);
/// GitHub Actions annotations: at most ten errors, then one line that counts the rest.
std::string annotations(const Summary& summary);
/// Caveats that weaken the verdict without making it red, one per line.
std::string caveats_text(const Summary& summary);
/// The closing console output: the verdict, and a block per new signature with commands to copy.
std::string closing_text(const Summary& summary, std::string_view folder);

/// Formats a pin's result: "pinned failure PATH: IT IS BACK".
std::string pin_text(const PinResult& pin);
/// Formats a hole: "chunks 3..9 of shard 2/4".
std::string hole_text(const Manifest& manifest, const Hole& hole);
/// The command that reproduces a seed in any clone, at the commit that found it.
std::string repro_command(const Manifest& manifest, const SeedResult& seed);
/// The folder below which this seed's bundle is filed, relative to the campaign's folder.
std::string bundles_root(const SeedResult& seed);
/// The folder of this seed's bundle, relative to the campaign's folder.
std::string bundle_path(const SeedResult& seed);

}  // namespace brokersim::reports
