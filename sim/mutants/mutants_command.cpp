// Selects and prepares mutants, measures and shrinks them, and compares them with the scoreboard.
#include "sim/mutants/mutants_command.h"

#include "files/escape.h"
#include "files/installation.h"
#include "files/output.h"
#include "files/text_input.h"
#include "files/write_file.h"
#include "reports/results/merge.h"
#include "sim/harness/scenario_files.h"
#include "sim/mutants/detection.h"
#include "sim/mutants/scoreboard.h"
#include "sim/mutants/selection.h"
#include "sim/planted/mutant.h"
#include "sim/planted/mutant_build.h"
#include "sim/process/own_executable.h"
#include "sim/process/run_program.h"
#include "sim/process/stop_signal.h"
#include "sim/process/worker_count.h"
#include "sim/process/worker_process.h"

#include <fmt/core.h>

#include <algorithm>
#include <filesystem>
#include <sstream>
#include <unistd.h>

namespace brokersim {
namespace {

namespace files = std::filesystem;

constexpr const char* board_path = "faults/mutants/scoreboard.json";
constexpr std::string_view swarm_name = "nightly-swarm";
constexpr std::uint64_t campaigns_usual = 20;
constexpr std::uint64_t campaigns_nightly = 5;

std::expected<Scoreboard, ExitCode> read_board() {
    std::error_code error;
    if (!files::exists(board_path, error)) {
        return Scoreboard{};
    }
    auto const read = read_text(board_path);
    auto board = read ? parse_scoreboard(read->text) : std::unexpected(read.error());
    if (!board) {
        say(fmt::format("brokersim: {}: {}\n", board_path, board.error()));
        return std::unexpected(ExitCode::cannot_judge);
    }
    return *board;
}

const AcceptedScore* accepted_of(const Scoreboard& board, const PatchFile& patch) {
    auto const at = board.find(patch.name);
    return at == board.end() || !patch.is_catalogued() ? nullptr : &at->second;
}

std::uint64_t campaigns_for(const PatchFile& patch, const MutantsCommand& command) {
    bool const few = patch.tier == Tier::nightly && !command.update;
    return command.campaigns.value_or(few ? campaigns_nightly : campaigns_usual);
}

std::string repro_of(const Prepared& prepared, std::uint64_t seed) {
    return prepared.patch.is_catalogued()
               ? fmt::format("{} replay {} --seed {:#x}", program_call(),
                             shell_quoted(prepared.path), seed)
               : fmt::format("{} mutants run --patch {} --campaigns 1", program_call(),
                             shell_quoted(prepared.patch.path));
}

/// The only folder inside `folder`; empty if there is none.
files::path only_folder_in(const files::path& folder) {
    std::error_code error;
    for (const files::directory_entry& entry : files::directory_iterator{folder, error}) {
        if (entry.is_directory()) {
            return entry.path();
        }
    }
    return {};
}

/// Shrinks the failure of one seed with the executable that has the bug.
std::optional<MinimalSize> shrunk(const Prepared& prepared, const MutantsCommand& command,
                                  std::uint64_t seed) {
    files::path const root = files::path{command.out} / "bundles" / prepared.patch.name;
    std::error_code error;
    files::remove_all(root, error);
    run_captured({prepared.executable, "bundle", prepared.path, "--seed",
                  fmt::format("{:#x}", seed), "--out", root.string()});
    files::path const bundle = only_folder_in(only_folder_in(root));
    if (bundle.empty()) {
        say(fmt::format("{}: cannot write the bundle of the finding\n", prepared.patch.name));
        return std::nullopt;
    }
    Captured const told = run_captured({prepared.executable, "shrink", bundle.string(), "--json"},
                                       Streams::output_only);
    return parse_shrunk(told.output);
}

/// Measures the mutants that are ready, grouped by their number of campaigns.
class Session {
public:
    Session(const MutantsCommand& command, std::string clean, const StopSignal& stop)
        : command_{command}, clean_{std::move(clean)}, stop_{stop} {}

    std::vector<MutantScore> measure(const std::vector<Prepared>& all) {
        std::vector<MutantScore> scores(all.size());
        std::vector<std::uint64_t> counts;
        for (const Prepared& one : all) {
            counts.push_back(campaigns_for(one.patch, command_));
        }
        std::vector<std::uint64_t> kinds = counts;
        std::sort(kinds.begin(), kinds.end());
        kinds.erase(std::unique(kinds.begin(), kinds.end()), kinds.end());
        for (std::uint64_t const campaigns : kinds) {
            std::vector<std::size_t> whose;
            for (std::size_t i = 0; i < all.size(); ++i) {
                if (counts[i] == campaigns) {
                    whose.push_back(i);
                }
            }
            measure_some(all, whose, campaigns, scores);
        }
        return scores;
    }

private:
    void measure_some(const std::vector<Prepared>& all, const std::vector<std::size_t>& whose,
                      std::uint64_t campaigns, std::vector<MutantScore>& scores) {
        std::vector<Measurement> measurements;
        for (std::size_t const i : whose) {
            measurements.push_back({all[i].executable, all[i].path,
                                    command_.seeds.value_or(all[i].patch.seeds_max())});
        }
        MeasureOptions options;
        options.clean = clean_;
        options.seed = command_.seed;
        options.campaigns = campaigns;
        options.jobs =
            command_.jobs > 0 ? command_.jobs : count_workers(options.memory_mib).workers;
        options.stop = [this] { return stop_.asked(); };
        std::vector<std::uint64_t> left(whose.size(), campaigns);
        Measurer measurer{measurements, options};
        auto const outcomes =
            measurer.run([&](std::size_t measurement, const CampaignOutcome& outcome) {
                std::string const& name = all[whose[measurement]].patch.name;
                if (--left[measurement] == 0) {
                    say(fmt::format("measured {}\n", name));
                }
                for (const FalseAlarm& alarm : outcome.false_alarms) {
                    say(fmt::format("{}: false alarm: seed {:#x} is {} without the bug\n", name,
                                    alarm.seed, alarm.verdict));
                }
            });
        for (std::size_t i = 0; i < whose.size(); ++i) {
            const Prepared& one = all[whose[i]];
            MutantScore& score = scores[whose[i]];
            score = score_of(one.patch, one.library_file, measurements[i].seeds, outcomes[i]);
            finish(one, outcomes[i], score);
        }
    }

    void finish(const Prepared& one, const std::vector<CampaignOutcome>& outcomes,
                MutantScore& score) const {
        auto const found =
            std::find_if(outcomes.begin(), outcomes.end(),
                         [](const CampaignOutcome& outcome) { return outcome.found; });
        if (found == outcomes.end()) {
            return;
        }
        score.repro = repro_of(one, found->first.seed);
        // Shrinking needs a bundle, which can name only a bug of the catalogue. A run that hung or
        // crashed its process is not shrunk, because it would do so again.
        bool const can_shrink = one.patch.is_catalogued() && !reports::is_unseen(found->first);
        if (command_.shrink && can_shrink && !stop_.asked()) {
            score.figures.minimal = shrunk(one, command_, found->first.seed);
        }
    }

    const MutantsCommand& command_;
    std::string clean_;
    const StopSignal& stop_;
};

std::string_view word_of(Readiness readiness) {
    switch (readiness) {
        case Readiness::ready:
            return "ready";
        case Readiness::stale:
            return "stale";
        case Readiness::not_built:
            return "not_built";
        case Readiness::not_applicable:
            return "not_applicable";
        case Readiness::unwritten:
            return "not_written";
        case Readiness::wrong:
            return "wrong";
    }
    return "";
}

/// Prints the mutants that have no figures and why; returns their exit code.
ExitCode tell_unready(const std::vector<Prepared>& unready, const MutantsCommand& command,
                      MutantsSummary& summary) {
    ExitCode code = ExitCode::ok;
    bool any_not_built = false;
    for (const Prepared& one : unready) {
        if (command.json) {
            print_json_line(unmeasured_json(one.patch, word_of(one.readiness), one.why));
        }
        std::string const id = one.patch.id.empty() ? "" : one.patch.id + " ";
        say(fmt::format("{}: {}{}: {}\n", word_of(one.readiness), id, one.patch.name, one.why));
        summary.stale += one.readiness == Readiness::stale ? 1U : 0U;
        summary.not_built += one.readiness == Readiness::not_built ? 1U : 0U;
        summary.not_applicable += one.readiness == Readiness::not_applicable ? 1U : 0U;
        code = worse(code, exit_code_of(one.readiness));
        any_not_built =
            any_not_built || (one.readiness == Readiness::not_built && one.patch.is_catalogued());
    }
    if (any_not_built) {
        say(how_to_build_mutants());
    }
    return code;
}

/// Only a campaign that has played all its seeds can show that.
bool survives(const MutantScore& score) {
    return !score.is_found() && !score.is_unproven() && score.figures.campaigns > 0;
}

bool is_undisturbed(const MutantScore& score) {
    return score.false_alarms.empty() && score.troubles.empty();
}

/// Removes from `scores`, and returns, the mutants that went undetected in a scenario that lacks a
/// feature their bug needs.
std::vector<Prepared> take_inapplicable(const std::vector<Prepared>& measured,
                                        std::vector<MutantScore>& scores) {
    std::vector<Prepared> inapplicable;
    std::vector<MutantScore> others;
    for (std::size_t i = 0; i < measured.size(); ++i) {
        if (!measured[i].why.empty() && survives(scores[i]) && is_undisturbed(scores[i])) {
            Prepared& missed = inapplicable.emplace_back(measured[i]);
            missed.readiness = Readiness::not_applicable;
            missed.why += fmt::format("; found in {} of {} campaigns", scores[i].figures.found,
                                      scores[i].figures.campaigns);
        } else {
            others.push_back(std::move(scores[i]));
        }
    }
    scores = std::move(others);
    return inapplicable;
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
        say(fmt::format("brokersim: {}: {}\n", score.figures.name, trouble));
        code = worse(code, ExitCode::environment);
    }
    return code;
}

void tell(const MutantScore& score, const Scoreboard& board, const MutantsCommand& command) {
    const AcceptedScore* const accepted = accepted_of(board, score.patch);
    if (command.json) {
        print_json_line(score_json(score, accepted));
        return;
    }
    std::string const line = score_line(score, accepted);
    print_text(line);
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
                           summary.not_applicable);
    }
    text += fmt::format(" · detector changed: {} · false alarms {} · stale {} · unproven {}",
                        summary.detectors_changed, summary.false_alarms, summary.stale,
                        summary.unproven);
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
            say(fmt::format("--update leaves out {}, whose measurement is red\n",
                            score.figures.name));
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

/// Every requested mutant, from the catalogue or from outside.
std::expected<std::vector<PatchFile>, ExitCode> patches_for(const MutantsCommand& command,
                                                            std::uint64_t& unusable) {
    auto catalogue = read_catalogue();
    if (!catalogue) {
        return catalogue;
    }
    auto chosen = select(*catalogue, command);
    if (!chosen) {
        return chosen;
    }
    std::vector<PatchFile> const outside = read_outside(command, unusable);
    chosen->insert(chosen->end(), outside.begin(), outside.end());
    if (chosen->empty() && unusable > 0) {
        return std::unexpected(ExitCode::scenario);
    }
    if (chosen->empty()) {
        say("brokersim: no mutants selected\n");
        return std::unexpected(ExitCode::nothing_ran);
    }
    return chosen;
}

}  // namespace

ExitCode list_mutants(const MutantsCommand& command) {
    auto const catalogue = read_catalogue();
    if (!catalogue) {
        return catalogue.error();
    }
    for (const PatchFile& patch : *catalogue) {
        bool const built = !mutant_executable(patch.name).empty();
        if (command.json) {
            print_json_line(list_line(patch, scenario_of(patch), built));
            continue;
        }
        print_line(fmt::format("{:<6}{:<34}{:<10}{:<10}{}", patch.id, patch.name,
                               name_of(patch.tier), built ? "" : "not built", patch.title));
    }
    for (const ImpossibleBug& bug : read_impossible()) {
        (command.json ? print_json_line : print_line)(
            command.json
                ? impossible_line(bug.id, bug.name, bug.why)
                : fmt::format("{:<6}{:<34}{:<20}{}", bug.id, bug.name, "cannot exist", bug.why));
    }
    return ExitCode::ok;
}

ExitCode run_mutants(const MutantsCommand& command) {
    if (command.campaigns == std::uint64_t{0} || command.seeds == std::uint64_t{0}) {
        say("brokersim: zero campaigns or seeds: nothing to run\n");
        return ExitCode::nothing_ran;
    }
    bool const of_swarm = command.scenario == swarm_name;
    if (command.update && ((!command.scenario.empty() && !of_swarm) || !command.patches.empty())) {
        say(fmt::format(
            "brokersim: --update stores only figures of the catalogue, in its own scenarios "
            "or in {}\n",
            swarm_name));
        return ExitCode::usage;
    }
    std::uint64_t unusable = 0;
    auto const patches = patches_for(command, unusable);
    auto const board = read_board();
    if (!patches || !board) {
        return patches ? board.error() : patches.error();
    }
    if (!command.search.empty() || !command.run_lists.empty()) {
        return worse(measure_detection(*patches, command),
                     unusable > 0 ? ExitCode::scenario : ExitCode::ok);
    }
    std::string const clean = own_executable();
    std::vector<Prepared> ready;
    std::vector<Prepared> unready;
    for (Prepared& one : prepare(*patches, command, clean)) {
        (one.readiness == Readiness::ready ? ready : unready).push_back(std::move(one));
    }
    // Report the mutants that are not ready before measuring, which may take hours.
    MutantsSummary summary;
    summary.seed = command.seed;
    ExitCode code = tell_unready(unready, command, summary);
    code = unusable > 0 ? worse(code, ExitCode::scenario) : code;
    StopSignal const stop;
    std::vector<MutantScore> scores = Session{command, clean, stop}.measure(ready);
    if (stop.asked()) {
        say("stopped: nothing was measured\n");
        return stop.exit_code();
    }
    tell_unready(take_inapplicable(ready, scores), command, summary);
    if (!command.json && !scores.empty()) {
        std::string const head = score_head();
        print_text(head);
    }
    for (const MutantScore& score : scores) {
        code = worse(code, judge(score, *board, summary));
        tell(score, *board, command);
    }
    if (scores.empty() && code == ExitCode::ok) {
        code = ExitCode::nothing_ran;
    }
    if (command.update && !update_board(*board, scores, of_swarm)) {
        say(fmt::format("brokersim: cannot write {}\n", board_path));
        code = worse(code, ExitCode::environment);
    }
    summary.exit_code = static_cast<int>(code);
    if (command.json) {
        print_json_line(to_json(summary));
    }
    say(closing(summary, command));
    for (const MutantScore& score : scores) {
        if (score.is_unproven()) {
            say(fmt::format("unproven: {}: {} of {} seeds were void or inconclusive\n",
                            score.figures.name, score.voided, score.runs));
        } else if (survives(score)) {
            say(fmt::format("survives: {} in {} of {} campaigns of {} seeds of {}\n",
                            score.figures.name, score.figures.campaigns - score.figures.found,
                            score.figures.campaigns, score.figures.budget, score.figures.scenario));
        }
    }
    return code;
}

}  // namespace brokersim
