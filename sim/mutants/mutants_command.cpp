// Prepares mutants, measures and shrinks them, and compares them with the scoreboard.
#include "sim/mutants/mutants_command.h"

#include "files/escape.h"
#include "files/installation.h"
#include "files/output.h"
#include "files/text_input.h"
#include "files/write_file.h"
#include "reports/results/merge.h"
#include "reports/results/stored_members.h"
#include "sim/findings/bundle.h"
#include "sim/findings/run_text.h"
#include "sim/mutants/score.h"
#include "sim/mutants/selection.h"
#include "sim/planted/mutant.h"
#include "sim/planted/mutant_build.h"
#include "sim/process/run_program.h"
#include "sim/selection/expectations.h"
#include "sim/selection/scenarios.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <ranges>
#include <string_view>

namespace brokersim {
namespace {

namespace files = std::filesystem;

constexpr const char* board_path = "faults/mutants/scoreboard.json";
constexpr std::string_view swarm_name = "nightly-swarm";

Scoreboard read_board() {
    if (std::error_code error; !files::exists(board_path, error)) {
        return {};
    }
    auto board = read_text(board_path).and_then([](const Text& read) {
        return parse_scoreboard(read.text);
    });
    return value_or_fail(std::move(board), ExitCode::cannot_judge, board_path);
}

const AcceptedScore* accepted_of(const Scoreboard& board, const PatchFile& patch) {
    auto const at = board.find(patch.name);
    return at == board.end() || !patch.is_catalogued() ? nullptr : &at->second;
}
/// Prints and counts a mutant that has no figures. code: as prepare() describes it.
void tell_unmeasured(const PatchFile& patch, ExitCode code, std::string_view why,
                     const MutantsCommand& command, MutantsSummary& summary) {
    std::string const state = code == ExitCode::finding       ? "stale"
                              : code == ExitCode::unsupported ? "not_built"
                              : code == ExitCode::ok          ? "not_applicable"
                              : code == ExitCode::environment ? "not_written"
                                                              : "wrong";
    if (command.json && !command.measures_search()) {
        print_json_line(unmeasured_json(patch, state, why));
    }
    say("{}: {}{}: {}\n", state, patch.id.empty() ? "" : patch.id + " ", patch.name, why);
    if (++summary.unmeasured[state] == 1 && code == ExitCode::unsupported &&
        patch.is_catalogued()) {
        say(how_to_build_mutants());
    }
}

std::vector<Prepared> prepare_all(const MutantsCommand& command, MutantsSummary& summary) {
    std::vector<PatchFile> const patches = select_patches(command, summary.code);
    std::vector<std::string> names;
    for (const PatchFile& patch : patches) {
        names.push_back(patch.is_catalogued() ? patch.name : "");
    }
    build_mutants(names);
    if (!command.scenario.empty() && !command.measures_search()) {
        tell_first_child(scenario_file(command.scenario));
    }
    std::vector<Prepared> ready;
    for (const PatchFile& patch : patches) {
        try {
            ready.push_back(prepare(patch, command));
        } catch (const CommandError& error) {
            tell_unmeasured(patch, error.code, error.what(), command, summary);
            summary.code = worse(summary.code, error.code);
        }
    }
    return ready;
}

std::uint64_t budget_of(const Prepared& bug, const MutantsCommand& command) {
    return command.seeds.value_or(bug.patch.seeds_max());
}

Measurement measurement_of(const Prepared& bug, const MutantsCommand& command) {
    constexpr std::uint64_t campaigns_usual = 20;
    constexpr std::uint64_t campaigns_nightly = 5;
    bool const has_few = bug.patch.tier == Tier::nightly && !command.update;
    Measurement measurement{bug.request};
    for (std::uint64_t i = 0;
         i < command.campaigns.value_or(has_few ? campaigns_nightly : campaigns_usual); ++i) {
        measurement.campaigns.emplace_back([&bug, &command, i](std::uint64_t k) {
            ListedRun const run{0, derived_seed(campaign_seed(command.seed, i), k),
                                bug.request.path};
            return k < budget_of(bug, command) ? std::optional{run} : std::nullopt;
        });
    }
    return measurement;
}

/// Adds the command that repeats the first detection and, with --shrink, its smallest size.
void add_first_detection(const Prepared& bug, const std::vector<CampaignOutcome>& outcomes,
                         const MutantsCommand& command, MutantScore& score) {
    auto const found = std::ranges::find(outcomes, true, &CampaignOutcome::found);
    if (found == outcomes.end()) {
        return;
    }
    const SeedRequest& request = bug.request;
    std::string const run = typed_run(request.path, found->first.seed);
    score.repro = request.patch.empty() ? fmt::format("{} replay {}", program_call(), run)
                                        : fmt::format("{} run {} --patch {}", program_call(), run,
                                                      shell_quoted(request.patch));
    if (!request.patch.empty() && !command.json) {
        SeedRequest failed = request;
        failed.seed = found->first.seed;
        say(Runner{command.runner}.report(failed, {.result = found->first}, usual_bundles).text);
    }
    // A scenario can name only a bug of the catalogue. A run that hung or crashed its process would
    // do so again.
    if (command.shrink && request.patch.empty() && !reports::is_unseen(found->first)) {
        std::string const out =
            files::path{command.out} / "shrunk" / bug.patch.name / "shrunk.json";
        score.figures.minimal =
            parse_shrunk(run_captured({request.executable, "shrink", request.path, "--seed",
                                       seed_text(found->first.seed), "--out", out, "--json"},
                                      {.with_errors = false})
                             .output);
    }
}

/// Only a campaign that has played all its seeds can show that.
bool survives(const MutantScore& score) {
    return !score.is_found() && !score.is_unproven() && score.figures.campaigns > 0;
}

bool is_undisturbed(const MutantScore& score) {
    return score.false_alarms.empty() && score.troubles.empty();
}

ExitCode judge(const MutantScore& score, const Scoreboard& board, MutantsSummary& summary) {
    TierCount& count = summary.tiers[score.figures.tier];
    ++count.of;
    count.found += score.is_found() ? 1U : 0U;
    summary.false_alarms += score.false_alarms.size();
    summary.unproven += score.is_unproven() ? 1U : 0U;
    if (const AcceptedScore* const accepted = accepted_of(board, score.patch)) {
        std::vector<std::string> const differs = differences(score, *accepted);
        summary.differences.insert(summary.differences.end(), differs.begin(), differs.end());
        summary.detectors_changed += accepted->scenario == score.figures.scenario &&
                                             accepted->detector != score.figures.detector
                                         ? 1U
                                         : 0U;
    }
    ExitCode code = ExitCode::ok;
    if (survives(score) || !score.false_alarms.empty()) {
        code = worse(code, ExitCode::finding);
    }
    if (score.is_unproven()) {
        code = worse(code, ExitCode::inconclusive);
    }
    for (const std::string& trouble : score.troubles) {
        warn("{}: {}", score.figures.name, trouble);
        code = worse(code, ExitCode::environment);
    }
    return code;
}

std::string closing(const MutantsSummary& summary, const MutantsCommand& command) {
    std::string text;
    std::uint64_t killed = 0;
    std::uint64_t of = 0;
    for (const auto& [tier, count] : summary.tiers) {
        text += fmt::format("{}{} {}/{}", text.empty() ? "" : " · ", tier, count.found, count.of);
        killed += count.found;
        of += count.of;
    }
    if (!command.scenario.empty()) {
        text = fmt::format("{} kills {} of {}, {} not applicable", command.scenario, killed, of,
                           summary.unmeasured.at("not_applicable"));
    }
    text += fmt::format(" · detector changed: {} · false alarms {} · stale {} · unproven {}",
                        summary.detectors_changed, summary.false_alarms,
                        summary.unmeasured.at("stale"), summary.unproven);
    text += fmt::format(" · seed {:#x}\n", summary.seed);
    for (const std::string& difference : summary.differences) {
        text += "  " + difference + "\n";
    }
    return text;
}

/// Stores the scores in the scoreboard. of_swarm: they were measured in the plain swarm, without
/// settings for each mutant, and go into a separate field.
bool update_board(Scoreboard board, const std::vector<MutantScore>& scores, bool of_swarm) {
    for (const MutantScore& score : scores) {
        if (!score.patch.is_catalogued()) {
            continue;
        }
        if (!is_undisturbed(score) || score.is_unproven() || (!of_swarm && !score.is_found())) {
            say("--update leaves out {}, whose measurement is red\n", score.figures.name);
            continue;
        }
        AcceptedScore figures = score.figures;
        auto const before = board.find(figures.name);
        if (of_swarm) {
            if (before != board.end()) {
                before->second.swarm = SwarmScore{figures.campaigns, figures.found, figures.budget};
            }
            continue;
        }
        if (before != board.end()) {
            figures.minimal = figures.minimal ? figures.minimal : before->second.minimal;
            figures.swarm = before->second.swarm;
        }
        board[figures.name] = std::move(figures);
    }
    return write_file(board_path, to_json(board)).has_value();
}

}  // namespace

ExitCode list_mutants(const MutantsCommand& command) {
    for (const PatchFile& patch : read_catalogue()) {
        bool const built = !mutant_executable(patch.name).empty();
        command.json
            ? print_json_line(list_line(patch, scenario_of(patch), built))
            : print_line(fmt::format("{:<6}{:<33} {:<10}{:<10}{}", patch.id, patch.name,
                                     name_of(patch.tier), built ? "" : "not built", patch.title));
    }
    for (const auto& [id, name, why] : read_impossible()) {
        command.json
            ? print_json_line(reports::json_text(
                  {{"v", 1}, {"type", "impossible"}, {"id", id}, {"name", name}, {"why", why}}))
            : print_line(fmt::format("{:<6}{:<33} {:<20}{}", id, name, "cannot exist", why));
    }
    return ExitCode::ok;
}

ExitCode run_mutants(const MutantsCommand& command) {
    if (command.campaigns == 0U || command.seeds == 0U) {
        fail_with(ExitCode::nothing_ran, "zero campaigns or seeds: nothing to run");
    }
    bool const of_swarm = command.scenario == swarm_name;
    if (command.update && ((!command.scenario.empty() && !of_swarm) || !command.patches.empty())) {
        fail_with(ExitCode::usage,
                  "--update stores only figures of the catalogue, in its own scenarios or in {}",
                  swarm_name);
    }
    Scoreboard const board = read_board();
    MutantsSummary summary{.seed = command.seed};
    std::vector<Prepared> const bugs = prepare_all(command, summary);
    if (command.measures_search()) {
        return worse(summary.code, measure_detection(bugs, command));
    }
    std::vector<Measurement> measurements;
    for (const Prepared& bug : bugs) {
        measurements.push_back(measurement_of(bug, command));
    }
    measure(measurements, command.runner);

    std::vector<MutantScore> scores;
    for (const auto& [bug, measurement] : std::views::zip(bugs, measurements)) {
        MutantScore score =
            score_of(bug.patch, bug.library_file, budget_of(bug, command), measurement.outcomes);
        add_first_detection(bug, measurement.outcomes, command, score);
        if (!bug.missing_need.empty() && survives(score) && is_undisturbed(score)) {
            tell_unmeasured(bug.patch, ExitCode::ok,
                            fmt::format("{}; found in {} of {} campaigns", bug.missing_need,
                                        score.figures.found, score.figures.campaigns),
                            command, summary);
        } else {
            scores.push_back(std::move(score));
        }
    }
    print_text(command.json || scores.empty() ? "" : score_head());
    for (const MutantScore& score : scores) {
        summary.code = worse(summary.code, judge(score, board, summary));
        const AcceptedScore* const accepted = accepted_of(board, score.patch);
        command.json ? print_json_line(score_json(score, accepted))
                     : print_text(score_line(score, accepted));
    }
    summary.code = worse(summary.code, scores.empty() ? ExitCode::nothing_ran : ExitCode::ok);
    if (command.update && !update_board(board, scores, of_swarm)) {
        warn("cannot write {}", board_path);
        summary.code = worse(summary.code, ExitCode::environment);
    }
    if (command.json) {
        print_json_line(to_json(summary));
    }
    say(closing(summary, command));
    for (const MutantScore& score : scores) {
        const AcceptedScore& figures = score.figures;
        if (score.is_unproven()) {
            say("unproven: {}: {} of {} seeds were void or inconclusive\n", figures.name,
                score.voided, score.runs);
        } else if (survives(score)) {
            say("survives: {} in {} of {} campaigns of {} seeds of {}\n", figures.name,
                figures.campaigns - figures.found, figures.campaigns, figures.budget,
                figures.scenario);
        }
    }
    return summary.code;
}

}  // namespace brokersim
