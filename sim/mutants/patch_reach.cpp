// Asks one worker for the feedback of each run.
#include "sim/mutants/patch_reach.h"

#include "files/installation.h"
#include "sim/coverage/changed_lines.h"
#include "sim/planted/mutant_build.h"
#include "sim/process/wall_clock.h"
#include "sim/process/worker_process.h"
#include "sim/search/feedback.h"

#include <fmt/core.h>

#include <algorithm>
#include <set>

namespace brokersim {
namespace {

std::expected<Feedback, std::string> feedback_of(const ListedRun& run, WorkerProcess& worker,
                                                 const std::string& executable) {
    if (!worker.ask(executable, {.seed_timeout_ns = 60 * second_ns},
                    fmt::format("search 0 {} {}", run.seed, run.path))) {
        return std::unexpected(std::string{"cannot start another process"});
    }
    while (true) {
        WorkerProcess::News const news = WorkerProcess::poll({&worker}).front();
        for (const std::string& line : news.lines) {
            if (std::optional<Feedback> feedback = read_feedback(line)) {
                return std::move(*feedback);
            }
        }
        if (news.end) {
            return std::unexpected(news.end->text);
        }
    }
}

}  // namespace

std::expected<bool, std::string> reaches_patch(std::span<ListedRuns> lists,
                                               const PatchFile& patch) {
    std::string const executable = search_executable();
    auto const map = executable.empty() ? std::unexpected(std::string{search_is_missing})
                                        : code_map_of(executable);
    if (!map) {
        return std::unexpected(map.error());
    }
    std::set<std::uint64_t> blocks;
    CodeOfChanges const changes =
        code_of_changes(changed_in(patch.diff, DiffSide::before), *map, shared_files());
    for (const CodeLine* const line : changes.code) {
        blocks.insert(line->blocks.begin(), line->blocks.end());
    }
    if (blocks.empty()) {
        return std::unexpected(std::string{"the search has no coverage of its lines"});
    }
    auto const is_changed = [&](const Sighting& each) {
        return blocks.contains(each.feature.address());
    };
    WorkerProcess worker;
    for (ListedRuns& list : lists) {
        for (std::uint64_t index = 0; const ListedRun* const run = list.at(index); ++index) {
            auto const feedback = feedback_of(*run, worker, executable);
            if (!feedback) {
                return std::unexpected(feedback.error());
            }
            if (std::ranges::any_of(feedback->sightings, is_changed)) {
                return true;
            }
        }
    }
    return false;
}

}  // namespace brokersim
