// Repeats the folders of the originals below the campaign's, so that relative paths still lead on.
#include "sim/campaign/kept_scenarios.h"

#include "files/text_input.h"
#include "files/write_file.h"
#include "scenarios/parser.h"

#include <fmt/format.h>

#include <filesystem>
#include <set>
#include <vector>

namespace brokersim {
namespace {

std::filesystem::path place_of(const std::string& folder, const std::filesystem::path& path) {
    std::error_code error;
    std::filesystem::path const whole = std::filesystem::absolute(path, error).lexically_normal();
    return std::filesystem::path{folder} / "scenarios" / whole.relative_path();
}

/// Every file that is read with the scenario at `path`.
std::vector<std::string> files_of(const std::string& path) {
    std::vector<std::string> paths;
    for (const SourceFile& file : load_source(path).files) {
        paths.push_back(file.path);
    }
    ParseOutcome const outcome = parse_scenario(path);
    if (outcome.scenario) {
        for (const Regression& regression : outcome.scenario->regressions) {
            paths.push_back(regression.repro);
        }
        paths.push_back(outcome.scenario->cluster.image);
    }
    std::erase(paths, "");
    return paths;
}

}  // namespace

tl::expected<void, std::string> keep_scenarios(const std::string& folder,
                                               const reports::Manifest& manifest) {
    std::set<std::string> kept;
    for (const reports::CampaignScenario& scenario : manifest.scenarios) {
        for (const std::string& path : files_of(scenario.path)) {
            if (!kept.insert(path).second) {
                continue;
            }
            std::filesystem::path const copy = place_of(folder, path);
            std::error_code error;
            std::filesystem::create_directories(copy.parent_path(), error);
            auto const content = read_bytes(path);
            auto const written =
                content ? write_file(copy.string(), *content) : tl::unexpected(content.error());
            if (!written) {
                return tl::unexpected(fmt::format("{}: {}", copy.string(), written.error()));
            }
        }
    }
    return {};
}

std::string kept_path(const std::string& folder, const reports::Manifest& manifest,
                      const std::string& path) {
    ChildPath const child = split_child(path);
    std::string const copy =
        place_of(folder, std::filesystem::path{manifest.directory} / child.path).string();
    std::error_code error;
    if (!std::filesystem::exists(copy, error)) {
        return path;
    }
    return child.suffix.empty() ? copy : copy + "@" + child.suffix;
}

}  // namespace brokersim
