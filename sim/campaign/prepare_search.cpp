// Finds brokersim-search, its map, the changed lines and the corpus.
#include "sim/campaign/prepare_search.h"

#include "files/installation.h"
#include "sim/campaign/corpus_folder.h"
#include "sim/planted/mutant_build.h"
#include "sim/process/print.h"

#include <fmt/core.h>

#include <algorithm>
#include <filesystem>

namespace brokersim {
namespace {

/// Why this campaign cannot be guided; empty: it can.
std::string obstacle_to_search(const reports::Manifest& manifest) {
    if (manifest.seeds > 0) {
        return "a guided search ends with its --budget, so it takes no --seeds";
    }
    return std::ranges::all_of(search_weights(manifest), [](auto weight) { return weight == 0; })
               ? "no scenario must pass, so there is none to search"
               : "";
}

std::expected<SearchInputs, std::string> find_search() {
    std::string const executable = search_executable();
    if (executable.empty()) {
        return std::unexpected(std::string{search_is_missing});
    }
    return code_map_of(executable).transform([&](CodeMap map) {
        return SearchInputs{executable, std::move(map)};
    });
}

std::expected<ChangedLines, std::string> find_changes(const std::string& commit) {
    if (!installed_files().empty() || shared_files().empty()) {
        return std::unexpected(std::string{"this program is not in a checkout of its sources"});
    }
    return changed_since(commit, shared_files());
}

}  // namespace

ExitCode prepare_search(const CampaignCommand& command, PreparedCampaign& campaign) {
    reports::Manifest& manifest = campaign.manifest;
    if (!manifest.plays_broker() && command.since.empty()) {
        // The ready CI files ask a quarter of their shards for a guided search.
        if (command.search == "guided" || !command.corpus.empty()) {
            say("brokersim: only the broker reports its coverage, so the search is random\n");
        }
        manifest.is_guided = false;
        return ExitCode::ok;
    }
    bool const has_options = !command.corpus.empty() || !command.since.empty();
    bool const is_asked = command.search == "guided" || has_options;
    std::string const obstacle = command.search == "random"
                                     ? "--corpus and --since need a guided search"
                                     : obstacle_to_search(manifest);
    if (is_asked && !obstacle.empty()) {
        say(fmt::format("brokersim: {}\n", obstacle));
        return ExitCode::usage;
    }
    manifest.is_guided = obstacle.empty() && (is_asked || manifest.is_guided);
    manifest.since = command.since.empty() ? manifest.since : command.since;
    if (!manifest.is_guided) {
        return ExitCode::ok;
    }
    auto const changed = manifest.since.empty() ? ChangedLines{} : find_changes(manifest.since);
    if (!changed) {
        say(fmt::format("brokersim: --since {}: {}\n", manifest.since, changed.error()));
        return ExitCode::usage;
    }
    std::vector<std::string> corpora = command.corpus;
    if (std::string const own = shard_corpus_path(campaign.folder, manifest);
        std::filesystem::exists(own)) {
        corpora.insert(corpora.begin(), own);
    }
    Corpus corpus = gather_corpus(corpora);
    if (command.dry_run) {
        return ExitCode::ok;
    }
    auto inputs = find_search();
    if (!inputs) {
        say(fmt::format("brokersim: {}{}\n", inputs.error(),
                        is_asked ? "" : "; the search is random instead"));
        manifest.is_guided = false;
        return is_asked ? ExitCode::unsupported : ExitCode::ok;
    }
    CodeOfChanges const changes = code_of_changes(*changed, inputs->map, shared_files());
    if (!manifest.since.empty() && changed->empty()) {
        say(fmt::format("brokersim: no line of broker_core/ has changed since {}\n",
                        manifest.since));
    }
    if (!changes.unmeasured.empty() && !command.since.empty()) {
        manifest.note +=
            fmt::format("{}coverage cannot tell whether runs reach these changes: {}",
                        manifest.note.empty() ? "" : "; ", text_of(changes.unmeasured));
    }
    inputs->changed = *changed;
    inputs->corpus = std::move(corpus);
    campaign.search = std::move(*inputs);
    return ExitCode::ok;
}

}  // namespace brokersim
