// JSON of the mutants: the scoreboard file with the accepted figures, and the lines of `--json`.
#pragma once

#include "sim/mutants/score.h"
#include "sim/process/exit_code.h"

#include <cstdint>
#include <expected>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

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
