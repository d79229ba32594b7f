// Reads summary.json, asks git, and searches the broker's sources.
#include "sim/campaign/background.h"

#include "files/installation.h"
#include "files/text_input.h"
#include "reports/results/comparison.h"
#include "reports/results/triage.h"
#include "sim/planted/source_id.h"
#include "sim/process/print.h"
#include "sim/process/run_program.h"

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <ctime>
#include <expected>
#include <filesystem>
#include <map>
#include <set>
#include <sstream>
#include <string_view>

namespace brokersim {
namespace {

namespace fs = std::filesystem;

std::expected<reports::PreviousCampaign, std::string> read_previous(
    const reports::Manifest& manifest) {
    std::error_code ignored;
    std::string const path = fs::is_directory(manifest.previous, ignored)
                                 ? manifest.previous + "/summary.json"
                                 : manifest.previous;
    auto const read = read_text(path);
    if (!read) {
        return std::unexpected(fmt::format("{}: {}", path, read.error()));
    }
    auto previous = reports::parse_previous_campaign(read->text);
    if (!previous) {
        return std::unexpected(fmt::format("{}: {}", path, previous.error()));
    }
    if (previous->identity == reports::identity_of(manifest)) {
        return std::unexpected(fmt::format("{} is of this same campaign", path));
    }
    return previous;
}

std::vector<std::string> commits_between(const std::string& older, const std::string& newer) {
    std::vector<std::string> commits;
    if (older.empty() || newer.empty()) {
        return commits;
    }
    Captured const log =
        run_captured({"git", "-C", shared_files(), "log", "--no-color", "--format=%h %s (%an)",
                      "--end-of-options", older + ".." + newer, "--"},
                     {.with_errors = false});
    std::istringstream lines{log.code == 0 ? log.output : ""};
    for (std::string line; std::getline(lines, line);) {
        commits.push_back(line);
    }
    return commits;
}

/// For each probe, the first line of the broker that names it, as "FILE:LINE".
std::map<std::string, std::string> find_probes() {
    std::set<fs::path> sources;
    std::error_code error;
    for (const auto& entry :
         fs::recursive_directory_iterator{fs::path{shared_files()} / "broker_core", error}) {
        if (entry.path().extension() == ".cpp" || entry.path().extension() == ".h") {
            sources.insert(entry.path());
        }
    }
    constexpr std::string_view mark = "Probe::";
    std::map<std::string, std::string> places;
    for (const fs::path& source : sources) {
        TextInput input{source.string()};
        for (std::size_t number = 1; auto const next = input.next_line(); ++number) {
            std::string const line{*next};
            if (line.find("count(") != std::string::npos) {
                continue;  // it reads the counter
            }
            for (std::size_t at = line.find(mark); at != std::string::npos;
                 at = line.find(mark, at)) {
                at += mark.size();
                std::size_t const end = line.find_first_not_of("abcdefghijklmnopqrstuvwxyz_", at);
                places.emplace(
                    line.substr(at, end - at),
                    fmt::format("{}:{}", source.lexically_relative(shared_files()).string(),
                                number));
            }
        }
    }
    return places;
}

}  // namespace

reports::Background background_of(const reports::Manifest& manifest,
                                  std::vector<reports::KnownFinding> known) {
    reports::Background background{
        .known = std::move(known),
        .today = fmt::format("{:%Y-%m-%d}", fmt::gmtime(std::time(nullptr))),
        .only_new = manifest.only_new};
    if (manifest.previous.empty()) {
        return background;
    }
    if (auto previous = read_previous(manifest)) {
        background.previous = std::move(*previous);
    } else {
        warn("no comparison{}: {}", manifest.only_new ? ", so every bug counts as new" : "",
             previous.error());
    }
    return background;
}

void add_facts_of_checkout(reports::Summary& summary) {
    if (!installed_files().empty() || shared_files().empty()) {
        return;
    }
    if (summary.comparison) {
        summary.comparison->commits =
            commits_between(summary.comparison->previous.commit, summary.manifest.commit);
    }
    if (summary.manifest.source == source_id().source) {
        summary.probe_places = find_probes();
    }
}

}  // namespace brokersim
