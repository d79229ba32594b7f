// Checks that the folders belong to one campaign, and publishes their results together.
#include "sim/campaign/merge_command.h"

#include "sim/campaign/campaign_folder.h"
#include "sim/campaign/known_file.h"
#include "sim/harness/scenario_files.h"

#include <fmt/core.h>

#include <algorithm>
#include <filesystem>
#include <optional>

namespace brokersim {
namespace {

/// Each machine may have its scenario files at other paths.
bool have_same_scenarios(const reports::Manifest& a, const reports::Manifest& b) {
    return std::ranges::equal(a.scenarios, b.scenarios,
                              [](reports::CampaignScenario one, const auto& other) {
                                  one.path = other.path;
                                  return one == other;
                              });
}

reports::Manifest without_planted_bugs(reports::Manifest manifest) {
    std::erase_if(manifest.scenarios, [](const auto& one) { return !one.mutant.empty(); });
    return manifest;
}

bool is_same_campaign(const reports::Manifest& one, const reports::Manifest& other) {
    return one.campaign_seed == other.campaign_seed && one.source == other.source &&
           one.shards == other.shards && have_same_scenarios(one, other);
}

}  // namespace

tl::expected<MergedParts, ExitCode> read_parts(const MergeInputs& inputs) {
    MergedParts parts;
    std::optional<reports::Manifest> first;
    for (const std::string& folder : inputs.folders) {
        auto const read = read_manifest(folder);
        if (!read) {
            return tl::unexpected(read.error());
        }
        first = first ? first : *read;
        if (read->shard == 0) {
            first->pins = read->pins;  // another machine may have other ones
        }
        if (!is_same_campaign(*first, *read)) {
            bool const differs_in_bugs =
                is_same_campaign(without_planted_bugs(*first), without_planted_bugs(*read));
            say(fmt::format("brokersim: {} {}\n", folder,
                            differs_in_bugs
                                ? "has other planted bugs, and so other seeds: parts with folders "
                                  "of their own need --all-canaries or --no-canaries"
                                : "belongs to another campaign or to other sources"));
            return tl::unexpected(ExitCode::usage);
        }
        if (first->seeds != read->seeds) {
            say(fmt::format("brokersim: {} holds a campaign with another --seeds\n", folder));
            return tl::unexpected(ExitCode::usage);
        }
        if (!add_results(folder, parts.results)) {
            return tl::unexpected(ExitCode::environment);
        }
    }
    parts.manifest = *first;
    parts.options.known_path = inputs.known.empty() ? known_path_of(*first) : inputs.known;
    auto known = read_known(parts.options.known_path);
    if (!known) {
        return tl::unexpected(known.error());
    }
    parts.options.known = std::move(*known);
    parts.options.kept_in = inputs.folders.front();
    parts.options.merged = inputs;
    return parts;
}

ExitCode merge_command(const MergeCommand& command) {
    auto parts = read_parts(command.inputs);
    if (!parts) {
        return parts.error();
    }
    std::string const out = command.out.empty() ? command.inputs.folders.front() : command.out;
    std::error_code error;
    if (std::filesystem::exists(std::filesystem::path{out} / "manifest.json", error)) {
        auto const other = read_manifest(out);
        if (other && !is_same_campaign(parts->manifest, *other)) {
            say(fmt::format("brokersim: --out {} holds another campaign\n", out));
            return ExitCode::usage;
        }
    }
    std::filesystem::create_directories(out, error);
    parts->options.ci = command.ci;
    return publish(out, parts->results, parts->manifest, parts->options);
}

}  // namespace brokersim
