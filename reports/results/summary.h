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
    std::string bug;           // bugs_of() its symptom, among the findings that are not known
    bool is_repeated = false;  // a finding before it, also not known, is of the same bug
    std::string note;          // issue and note of the known finding
    std::string shrunk;        // path of its smallest scenario, in the campaign's folder
    std::string failure;       // the file failure.txt of its bundle; empty: there is none
};
std::string_view name_of(SummaryFinding::State state);

/// A scenario that must not pass: it plants a bug that must be found, must violate a property, or
/// must be void. Otherwise a green campaign proves nothing.
struct Canary {
    std::string scenario;
    std::string mutant;  // empty: it plants none
    std::uint64_t seeds = 0;
    std::uint64_t found = 0;
    [[nodiscard]] bool is_found() const { return found > 0; }
    std::vector<std::string> signatures;
};

/// A range of chunks that are missing, within one shard.
struct Hole {
    std::uint64_t first = 0;
    std::uint64_t last = 0;
    std::uint32_t shard = 0;  // from 0
};

/// Seeds of its scenario without a known finding after which it looks fixed: at 95 % it then shows
/// in fewer than one seed in a hundred.
inline constexpr std::uint64_t seeds_for_fixed = 300;

/// What a scenario that must pass has had.
struct ScenarioCounts {
    std::uint64_t seeds = 0;
    std::uint64_t failed = 0;
    std::uint64_t listed = 0;  // of the seeds, those that its file lists
};

struct Summary {
    Manifest manifest;
    std::map<std::string, std::string> scenario_files;  // the originals, by hash; set by the caller
    std::uint64_t seeds = 0;  // of scenarios that must pass; so are the counts below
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
    std::uint64_t asked = 0;               // messages that the scenarios ask for
    std::uint64_t never_sent = 0;          // of them, those that the runs had no time for
    std::vector<SummaryFinding> findings;  // without planted bugs; new ones first, by bug
    std::vector<SignatureRow> planted;     // from scenarios with a planted bug
    std::vector<Canary> canaries;
    std::vector<std::string> looks_fixed;  // known findings that their scenario no longer shows
    bool fixed_in_any = false;  // of one of them the scenario is not known: all seeds counted
    std::vector<std::string> not_seen;  // the others that did not occur: too few seeds to tell
    std::map<std::string, FaultSums> faults;
    std::vector<std::string> weak_faults;  // kinds that rarely took effect
    std::string not_simulated;             // text, set by the caller
    std::vector<std::string> probes_missed;
    CheckCounts checks;
    std::vector<std::string> never_reached;  // entries of `sometimes` that no seed reached
    std::uint64_t rechecked = 0;
    std::vector<std::string> differences;  // between the two runs of a chunk
    std::vector<Hole> holes;
    std::vector<Trouble> troubles;
    std::vector<PinResult> bad_pins;
    std::vector<std::string> refused;  // results that are damaged, or of another campaign
    std::vector<std::string> stopped;  // parts that ended before their work was done
    bool nothing_ran = false;          // or only canaries, although other scenarios were to run
    bool never_searched = false;       // others ran, but none of the swarms
    std::uint64_t findings_lost = 0;   // chunks with a failed seed that no line names
    std::uint64_t torn = 0;
    std::uint64_t duplicates = 0;

    [[nodiscard]] std::uint64_t red() const;   // signatures that are new or past their date
    [[nodiscard]] std::uint64_t bugs() const;  // that they probably have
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
    /// Whether more than 1 % of the seeds proved nothing, a kind of fault hardly ever took effect,
    /// an entry of `sometimes` was never reached, or no swarm ran.
    [[nodiscard]] bool proves_too_little() const;
};

inline constexpr std::string_view never_searched_text =
    "no swarm ran, so the campaign did not search for new bugs";

/// A reason besides its findings why a campaign is red. All reports use this list.
struct Problem {
    std::string name;  // "canary NAME", "pin PATH", "determinism", "completeness" or "proof"
    std::string text;
    std::string file;  // that it concerns; may be empty

    [[nodiscard]] std::string line() const;
};
std::vector<Problem> problems_of(const Summary& summary);

/// today: "2026-03-31". holes: the missing chunks, from the caller, who knows the plan.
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
/// GitHub workflow commands: at most ten errors, then one line that counts the rest.
std::string annotations(const Summary& summary);
/// What limits the verdict without making it red, a line each.
std::string caveats_text(const Summary& summary);
/// The last lines for people: the verdict, and a block per new signature with commands to copy.
std::string closing_text(const Summary& summary, std::string_view folder);

/// "pinned failure PATH: IT IS BACK".
std::string pin_text(const PinResult& pin);
/// "chunks 3..9 of shard 2/4".
std::string hole_text(const Manifest& manifest, const Hole& hole);
/// The command that reproduces a seed in any clone, at the commit that found it.
std::string repro_command(const Manifest& manifest, const SeedResult& seed);
/// The folder that holds its bundle by signature and seed, relative to the campaign's folder.
std::string bundles_root(const SeedResult& seed);
/// The folder of its bundle, relative to the campaign's folder.
std::string bundle_path(const SeedResult& seed);

}  // namespace brokersim::reports
