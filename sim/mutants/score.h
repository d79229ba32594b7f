// Scores one mutant: the figures of its campaigns, and whether they are good enough. The scoreboard
// file has the accepted figures.
#pragma once

#include "sim/mutants/measure.h"
#include "sim/planted/patch_file.h"
#include "sim/process/exit_code.h"

#include <cstdint>
#include <expected>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

/// The size of the first detecting run after shrinking. virtual_ns: the length of that whole run.
struct MinimalSize {
    std::uint64_t brokers = 0;
    std::uint64_t faults = 0;
    std::uint64_t messages = 0;
    std::uint64_t events = 0;
    std::int64_t virtual_ns = 0;

    friend bool operator==(const MinimalSize&, const MinimalSize&) = default;
};

/// How often the nightly swarm found the bug without settings for this mutant.
struct SwarmScore {
    std::uint64_t campaigns = 0;
    std::uint64_t found = 0;
    std::uint64_t budget = 0;  // seeds per campaign
};

/// The figures of a mutant, as the scoreboard stores them.
struct AcceptedScore {
    std::string id;
    std::string name;
    std::string tier;
    std::string scenario;
    std::uint64_t campaigns = 0;
    std::uint64_t found = 0;
    std::uint64_t budget = 0;
    std::uint64_t median = 0;  // seeds until detection; budget + 1: not found
    std::uint64_t p95 = 0;
    std::string detector;  // the check that most often fired first; empty: none
    std::string history;   // the anomaly that the clients' history alone shows; empty: none
    std::optional<MinimalSize> minimal;
    std::optional<SwarmScore> swarm;
};

/// The result of measuring a mutant now. A campaign that did not find the bug counts as budget + 1
/// seeds.
struct MutantScore {
    PatchFile patch;
    AcceptedScore figures;
    std::uint64_t slowest = 0;         // most seeds until detection
    std::vector<std::uint64_t> seeds;  // seeds until detection, by campaign
    std::int64_t virtual_ns = 0;       // virtual time until detection; median over campaigns
    std::int64_t wall_ns = 0;          // sum over all campaigns
    std::uint64_t runs = 0;
    std::uint64_t voided = 0;
    std::vector<FalseAlarm> false_alarms;
    std::vector<std::string> troubles;
    std::string repro;  // command that repeats the detection; empty: not found

    /// Whether the first check to fire differs from the first detector that the patch names.
    [[nodiscard]] bool is_later_than_expected() const;
    /// Whether the bug was found as often as its tier demands: in every campaign, or for the
    /// nightly tier in four of five.
    [[nodiscard]] bool is_found() const;
    /// Whether more than one run in ten was void or inconclusive; then the figures prove nothing.
    [[nodiscard]] bool is_unproven() const { return voided * 10 > runs; }
};

/// The id of the check that fired first. Rule L5 (endless work) is reported as HANG, unless the
/// leader merely replicates wastefully.
std::string detector_of(const reports::SeedResult& result);

/// The n-th percentile of `values`, by nearest rank; 0 for an empty list.
std::uint64_t nearest_rank(std::vector<std::uint64_t> values, std::uint64_t percent);

/// Computes the score. budget: seeds per campaign. Campaigns that failed because of the machine
/// count only as `troubles`.
MutantScore score_of(const PatchFile& patch, const std::string& scenario, std::uint64_t budget,
                     const std::vector<CampaignOutcome>& outcomes);

/// One sentence for each deviation from the accepted figures: another first detector, a median
/// above ten seeds and above four times the accepted one, or a larger minimal scenario. Only
/// figures of the same scenario are compared.
std::vector<std::string> differences(const MutantScore& now, const AcceptedScore& accepted);

/// The heading of the score table, and one row of it.
std::string score_head();
std::string score_line(const MutantScore& score, const AcceptedScore* accepted);

/// Accepted figures by mutant name.
using Scoreboard = std::map<std::string, AcceptedScore, std::less<>>;

/// Parses a scoreboard; the error says what is wrong with it.
std::expected<Scoreboard, std::string> parse_scoreboard(const std::string& text);
/// The text of the scoreboard file: one mutant per line, sorted by name.
std::string to_json(const Scoreboard& board);

/// A line of `mutants list --json`. scenario: the file that it would run. built: its executable
/// exists.
std::string list_line(const PatchFile& patch, const std::string& scenario, bool built);

/// A line of `mutants run --json`.
std::string score_json(const MutantScore& score, const AcceptedScore* accepted);
/// A line for a mutant without figures: "stale", "not_built" or "not_applicable".
std::string unmeasured_json(const PatchFile& patch, std::string_view state, std::string_view why);

struct TierCount {
    std::uint64_t found = 0;
    std::uint64_t of = 0;
};
struct MutantsSummary {
    std::map<std::string, TierCount> tiers;
    std::uint64_t false_alarms = 0;
    std::uint64_t detectors_changed = 0;
    /// The mutants without figures, by their state.
    std::map<std::string, std::uint64_t> unmeasured = {
        {"stale", 0}, {"not_built", 0}, {"not_applicable", 0}};
    std::uint64_t unproven = 0;
    std::vector<std::string> differences;
    std::uint64_t seed = 0;
    ExitCode code = ExitCode::ok;
};
std::string to_json(const MutantsSummary& summary);

/// Finds the "shrunk" line in the output of `shrink --json` and parses it; nullopt if there is
/// none.
std::optional<MinimalSize> parse_shrunk(const std::string& output);

}  // namespace brokersim
