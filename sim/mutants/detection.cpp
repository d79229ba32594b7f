// `mutants run --search` and `--runs`: the processor time until a search finds each bug. It starts
// a search for each campaign, and plays its runs with each bug.
#include "files/installation.h"
#include "files/text_input.h"
#include "reports/results/stored_members.h"
#include "sim/coverage/changed_lines.h"
#include "sim/mutants/mutants_command.h"
#include "sim/mutants/score.h"
#include "sim/mutants/selection.h"
#include "sim/planted/mutant_build.h"
#include "sim/process/own_executable.h"
#include "sim/process/print.h"
#include "sim/process/subprocess.h"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <cmath>
#include <csignal>
#include <cstdint>
#include <limits>
#include <memory>
#include <optional>
#include <ranges>
#include <set>
#include <span>
#include <sstream>
#include <string>
#include <vector>

namespace brokersim {
namespace {

/// The runs of one campaign of a search (search/run_list.h), from a file, or from a child process
/// that searches only as far as it is asked: a full pipe holds it back.
class ListedRuns {
public:
    explicit ListedRuns(Program search) : search_{std::move(search)} {}
    explicit ListedRuns(const std::string& path) {
        take(value_or_fail(read_text(path), ExitCode::cannot_judge, path).text, path);
        if (runs_.empty()) {
            fail_with(ExitCode::cannot_judge, "{}: it lists no run", path);
        }
    }

    /// Waits for the run with this index; nothing: the list ends before it.
    std::optional<ListedRun> at(std::uint64_t index) {
        while (index >= runs_.size() && !search_.path.empty()) {
            if (!child_) {
                child_ = std::make_unique<Subprocess>(
                    search_, SubprocessOptions{.output = SubprocessOptions::Output::pipe,
                                               .ignored_signals = {SIGINT}});
            }
            Subprocess::wait_for_output({child_.get()});
            child_->read(unread_);
            std::size_t const complete = unread_.rfind('\n') + 1;
            take(unread_.substr(0, complete), search_.path);
            unread_.erase(0, complete);
            if (!child_->has_output() && (!child_->wait().exited_with(0) || runs_.empty())) {
                fail_with(ExitCode::cannot_judge,
                          "the search failed on the broker without a bug; nothing was measured");
            }
            search_.path = child_->has_output() ? search_.path : "";
        }
        return index < runs_.size() ? std::optional{runs_[index]} : std::nullopt;
    }

private:
    void take(const std::string& text, const std::string& origin) {
        std::istringstream lines{text};
        for (std::string line; std::getline(lines, line);) {
            std::optional<ListedRun> run = read_listed_run(line);
            if (!run) {
                fail_with(ExitCode::cannot_judge, "{}:{}: the line is not CPU_NS SEED SCENARIO",
                          origin, runs_.size() + 1);
            }
            runs_.push_back(std::move(*run));
        }
    }

    Program search_;  // without a path: the list is complete
    std::unique_ptr<Subprocess> child_;
    std::string unread_;
    std::vector<ListedRun> runs_;
};

std::vector<ListedRuns> lists_for(const MutantsCommand& command) {
    constexpr std::uint64_t searches_usual = 5;
    std::vector<ListedRuns> lists{command.run_lists.begin(), command.run_lists.end()};
    if (!lists.empty()) {
        return lists;
    }
    std::string const executable = own_executable();
    for (std::uint64_t i = 0; i < command.campaigns.value_or(searches_usual); ++i) {
        Program search{
            executable,
            {executable, "search", "--budget", fmt::format("{}ms", command.budget_ns / 1'000'000),
             "--seed", fmt::format("{:#x}", campaign_seed(command.seed, i))}};
        if (!command.scenario.empty()) {
            search.words.push_back(command.scenario);
        }
        lists.emplace_back(std::move(search));
    }
    return lists;
}

/// Whether some run of the lists executes a line that the patch changes, in the broker without it.
bool reaches_patch(std::span<ListedRuns> lists, const PatchFile& patch) {
    std::string const executable = search_executable();
    CodeMap const map = code_map_of(executable);
    std::set<std::uint64_t> blocks;
    for (const CodeLine* const line :
         code_of_changes(changed_in(patch.diff, DiffSide::before), map, shared_files()).code) {
        blocks.insert_range(line->blocks);
    }
    if (blocks.empty()) {
        fail_with(ExitCode::unsupported, "the search has no coverage of its lines");
    }
    Runner runner{RunnerOptions{.jobs = 1}.limited()};
    for (ListedRuns& list : lists) {
        for (std::uint64_t index = 0; std::optional<ListedRun> const run = list.at(index);
             ++index) {
            SeedRequest const request{
                .path = run->path, .seed = run->seed, .executable = executable};
            SeedOutcome const outcome = runner.play(request);
            require_result(request, outcome);
            if (std::ranges::any_of(outcome.new_blocks,
                                    [&](std::uint64_t each) { return blocks.contains(each); })) {
                return true;
            }
        }
    }
    return false;
}

/// Prints the line of one bug.
ExitCode tell_detection(const PatchFile& patch, const std::vector<CampaignOutcome>& outcomes,
                        std::span<ListedRuns> lists, bool json) {
    auto const first = std::ranges::find(outcomes, true, &CampaignOutcome::found);
    auto const found = std::ranges::count(outcomes, true, &CampaignOutcome::found);
    ExitCode code = found > 0 ? ExitCode::ok : ExitCode::finding;
    std::vector<double> seconds;  // by campaign; infinite, which JSON writes as null: not found
    for (const CampaignOutcome& outcome : outcomes) {
        seconds.push_back(outcome.found ? static_cast<double>(outcome.run.cpu_ns) / second_ns
                                        : std::numeric_limits<double>::infinity());
        if (!outcome.trouble.empty()) {
            warn("{}: {}", patch.name, outcome.trouble);
            code = worse(code, ExitCode::environment);
        }
    }
    std::vector<double> sorted = seconds;
    std::ranges::sort(sorted);
    double const median = sorted[sorted.size() / 2];
    bool is_unreached = false;
    try {
        is_unreached = found == 0 && !patch.is_catalogued() && !reaches_patch(lists, patch);
    } catch (const CommandError& error) {
        warn("cannot tell whether a run reached {}: {}", patch.name, error.what());
    }
    if (json) {
        nlohmann::ordered_json line = {{"type", "detection"}, {"id", patch.id},
                                       {"name", patch.name},  {"campaigns", outcomes.size()},
                                       {"found", found},      {"median_s", median},
                                       {"seconds", seconds},  {"never_reached", is_unreached}};
        if (found > 0) {
            line.update({{"detector", detector_of(first->first)},
                         {"scenario", first->run.path},
                         {"seed", reports::seed_text(first->run.seed)}});
        }
        print_json_line(reports::json_text(line));
        return code;
    }
    auto const text_of = [](double time) {
        return std::isinf(time) ? "-" : fmt::format("{:.1f}", time);
    };
    std::vector<std::string> each;
    std::ranges::transform(seconds, std::back_inserter(each), text_of);
    print_line(fmt::format("{:<6}{:<33} {:>3}/{:<3}{:>9}  {:<18}{}", patch.id, patch.name, found,
                           outcomes.size(), text_of(median),
                           found > 0      ? detector_of(first->first)
                           : is_unreached ? "never reached"
                                          : "-",
                           fmt::join(each, " ")));
    return code;
}

}  // namespace

ExitCode measure_detection(const std::vector<Prepared>& bugs, const MutantsCommand& command) {
    std::vector<ListedRuns> lists = lists_for(command);
    std::vector<RunAt> campaigns;
    for (ListedRuns& list : lists) {
        campaigns.emplace_back([&list](std::uint64_t index) { return list.at(index); });
    }
    std::vector<Measurement> measurements;
    for (const Prepared& bug : bugs) {
        measurements.push_back({bug.request, campaigns});
    }
    measure(measurements, command.runner);
    if (!command.json && !bugs.empty()) {
        print_line(fmt::format("{:<6}{:<33} {:<7}{:>9}  {:<18}{}", "id", "name", " found",
                               "median s", "first detector", "processor seconds by campaign"));
    }
    ExitCode code = ExitCode::ok;
    for (const auto& [bug, measurement] : std::views::zip(bugs, measurements)) {
        code = worse(code, tell_detection(bug.patch, measurement.outcomes, lists, command.json));
    }
    return code;
}

}  // namespace brokersim
