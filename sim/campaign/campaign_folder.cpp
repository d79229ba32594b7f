// Finds, reads and writes the files of the folder, and compares the results with the plan.
#include "sim/campaign/campaign_folder.h"

#include "files/json_text.h"
#include "files/text_input.h"
#include "files/write_file.h"
#include "reports/results/merge.h"
#include "scenarios/parser.h"
#include "scenarios/src/format/extends.h"
#include "sim/campaign/seed_plan.h"
#include "sim/process/exit_code.h"
#include "sim/process/print.h"
#include "sim/process/wall_clock.h"

#include <fmt/core.h>
#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <expected>
#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <unistd.h>
#include <utility>
#include <vector>

namespace brokersim {
namespace {

namespace files = std::filesystem;

/// The shard name and the attempt number in a result file's name, such as "shard-01-of-16" and 2.
struct Attempt {
    std::string shard;
    std::uint32_t number = 0;
};
Attempt attempt_of(const std::string& path) {
    std::string const name = files::path{path}.filename().string();
    std::size_t const dot = name.find(".a");
    Attempt attempt{name.substr(0, dot)};
    if (dot != std::string::npos) {
        std::from_chars(name.data() + dot + 2, name.data() + name.size(), attempt.number);
    }
    return attempt;
}

std::filesystem::path place_of(const std::string& folder, const std::filesystem::path& path) {
    std::error_code error;
    std::filesystem::path const whole = std::filesystem::absolute(path, error).lexically_normal();
    return std::filesystem::path{folder} / "scenarios" / whole.relative_path();
}

/// The files that the scenario at `path` refers to, except the scenarios that it extends.
std::vector<std::string> attachments_of(const std::string& path) {
    std::vector<std::string> paths;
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

constexpr std::string_view shard_corpus_prefix = "corpus-";

/// A folder without the joined corpus is that of a campaign which was killed, or still runs.
std::vector<std::string> corpus_files_at(const std::string& path) {
    std::error_code error;
    if (!std::filesystem::is_directory(path, error)) {
        return {path};
    }
    std::vector<std::string> found = shard_corpora_in({path});
    std::string const joined = path + "/" + joined_corpus_file;
    if (found.empty() || std::filesystem::exists(joined, error)) {
        found.insert(found.begin(), joined);
    }
    return found;
}

}  // namespace

std::string shard_name(const reports::Manifest& manifest) {
    return fmt::format("shard-{:02}-of-{:02}", manifest.shard + 1, manifest.shards);
}

reports::Manifest read_manifest(const std::string& folder) {
    std::string const path = folder + "/manifest.json";
    Text const read = value_or_fail(read_text(path), ExitCode::usage,
                                    folder + " is not a campaign: manifest.json");
    auto manifest = reports::parse_manifest(read.text);
    if (!manifest) {
        fail_with(ExitCode::cannot_judge, "{}:{}", path, manifest.error());
    }
    return std::move(*manifest);
}

bool create_manifest(const std::string& folder, const reports::Manifest& manifest) {
    std::string const path = (files::path{folder} / "manifest.json").string();
    std::string const beside = fmt::format("{}.{:x}", path, wall_clock_ns() ^ getpid());
    require_written(write_file(beside, reports::to_json(manifest)), folder);
    // link() publishes the complete file atomically, and never replaces an existing one.
    bool const linked = ::link(beside.c_str(), path.c_str()) == 0;
    bool const is_there = !linked && errno == EEXIST;
    std::error_code error;
    files::remove(beside, error);
    if (!linked && !is_there) {  // the file system may lack hard links, so write directly
        require_written(write_file(path, reports::to_json(manifest)), folder);
    }
    return !is_there;
}

std::vector<std::uint32_t> begun_shards(const std::string& folder) {
    std::set<std::uint32_t> shards;
    std::error_code error;
    for (const files::directory_entry& entry : files::directory_iterator{folder, error}) {
        std::string const name = entry.path().filename().string();
        std::uint32_t number = 0;
        constexpr std::size_t behind_prefix = std::string_view{"shard-"}.size();
        if (is_result_file(name) &&
            std::from_chars(name.data() + behind_prefix, name.data() + name.size(), number).ec ==
                std::errc{} &&
            number > 0) {
            shards.insert(number - 1);
        }
    }
    return {shards.begin(), shards.end()};
}

bool is_result_file(const std::string& name) {
    return name.starts_with("shard-") && (name.ends_with(".jsonl") || name.ends_with(".jsonl.gz"));
}

void add_results(const std::string& folder, reports::Merge& merge) {
    std::vector<files::path> paths;
    std::error_code error;
    for (const files::directory_entry& entry : files::directory_iterator{folder, error}) {
        std::string const name = entry.path().filename().string();
        if (is_result_file(name)) {
            paths.push_back(entry.path());
        }
    }
    std::sort(paths.begin(), paths.end());
    for (const files::path& path : paths) {
        merge.add_file(path.string(), value_or_fail(read_text(path), ExitCode::environment,
                                                    "cannot read " + path.string())
                                          .text);
    }
    if (error) {
        fail_with(ExitCode::environment, "cannot list {}: {}", folder, error.message());
    }
}

std::vector<Reach> reach_of_shards(const reports::Merge& merge, const reports::Manifest& manifest) {
    SeedPlan const plan{manifest};
    std::vector<Reach> reach(manifest.shards);
    for (std::uint64_t const chunk : merge.begun_chunks()) {
        if (plan.has(chunk)) {
            reach[chunk % manifest.shards].add(plan.at(chunk));
        }
    }
    for (std::uint32_t shard = 0; shard < manifest.shards && !merge.chunks().empty(); ++shard) {
        if (reach[shard].end() > 0) {
            continue;
        }
        if (std::optional<ChunkPlan> const first = ChunkOrder{plan, shard}.next()) {
            reach[shard].add(*first);
        }
    }
    return reach;
}

std::vector<reports::Hole> holes_of(const reports::Merge& merge, const reports::Manifest& manifest,
                                    bool whole) {
    std::vector<reports::Hole> holes;
    SeedPlan const plan{manifest};
    std::vector<Reach> const reach = reach_of_shards(merge, manifest);
    for (std::uint32_t shard = 0; shard < manifest.shards; ++shard) {
        if (!whole && shard != manifest.shard) {
            continue;
        }
        std::uint64_t const end = plan.end().value_or(reach[shard].end());
        for (std::uint64_t chunk = shard; chunk < end; chunk += manifest.shards) {
            if (!plan.has(chunk) || merge.chunks().contains(chunk) ||
                (!plan.end() && !reach[shard].covers(plan.at(chunk)))) {
                continue;
            }
            bool const extends = !holes.empty() && holes.back().shard == shard &&
                                 holes.back().last + manifest.shards == chunk;
            if (extends) {
                holes.back().last = chunk;
            } else {
                holes.push_back(reports::Hole{chunk, chunk, shard});
            }
        }
    }
    return holes;
}

std::vector<std::string> unended_shards(const reports::Merge& merge,
                                        const reports::Manifest& manifest, bool whole) {
    std::string const own = shard_name(manifest);
    struct Last {
        std::uint32_t number = 0;
        std::string path;
        bool ended = false;
    };
    std::map<std::string, Last> shards;
    for (const auto& [path, reason] : merge.endings()) {
        bool const ended = !reason.empty();
        Attempt const attempt = attempt_of(path);
        Last& last = shards[attempt.shard];
        if (last.path.empty() || attempt.number > last.number) {
            last = Last{attempt.number, path, ended};
        } else if (attempt.number == last.number) {
            last.ended = last.ended || ended;
        }
    }
    std::vector<std::string> unended;
    for (const auto& [shard, last] : shards) {
        if (!last.ended && (whole || shard == own)) {
            unended.push_back(last.path);
        }
    }
    return unended;
}

std::vector<std::string> stopped_shards(const reports::Merge& merge,
                                        const reports::Manifest& manifest, bool whole) {
    if (manifest.budget_ns == 0 || SeedPlan{manifest}.end()) {
        return {};
    }
    std::map<std::string, std::set<std::string>> endings;  // by shard
    for (const auto& [path, reason] : merge.endings()) {
        if (!reason.empty()) {
            endings[attempt_of(path).shard].insert(reason);
        }
    }
    std::vector<std::string> stopped;
    for (const auto& [shard, reasons] : endings) {
        if (!reasons.contains("budget") && (whole || shard == shard_name(manifest))) {
            stopped.push_back(fmt::format("{} stopped before its time was up: {}", shard,
                                          fmt::join(reasons, ", ")));
        }
    }
    return stopped;
}

void keep_scenarios(const std::string& folder, const reports::Manifest& manifest) {
    std::map<std::string, std::expected<std::string, std::string>> contents;  // by path
    for (const reports::CampaignScenario& scenario : manifest.scenarios) {
        SourceTree const source = load_source(scenario.path);
        if (!source.root || std::ranges::any_of(source.files, [](const SourceFile& file) {
                return file.text.empty();
            })) {
            fail_with(ExitCode::environment, "{} can no longer be read", scenario.path);
        }
        for (const SourceFile& file : source.files) {
            // The copy refers to the scenarios that it extends by path, because a library name
            // would resolve to the original file and not to its copy.
            if (!contents.contains(file.path)) {
                contents.emplace(file.path, with_paths_of_bases(file));
            }
        }
        for (const std::string& path : attachments_of(scenario.path)) {
            contents.emplace(path, read_bytes(path));
        }
    }
    for (const auto& [path, content] : contents) {
        std::filesystem::path const copy = place_of(folder, path);
        std::error_code error;
        std::filesystem::create_directories(copy.parent_path(), error);
        require_written(
            write_file(copy, value_or_fail(content, ExitCode::environment, "cannot read " + path)),
            copy);
    }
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

std::string shard_corpus_path(const std::string& folder, const reports::Manifest& manifest) {
    return fmt::format("{}/{}{}.jsonl", folder, shard_corpus_prefix, shard_name(manifest));
}

std::vector<std::string> shard_corpora_in(const std::vector<std::string>& folders) {
    std::set<std::pair<std::string, std::string>> found;  // name and path
    for (const std::string& folder : folders) {
        std::error_code error;
        for (const auto& entry : std::filesystem::directory_iterator{folder, error}) {
            std::string const name = entry.path().filename().string();
            if (name.starts_with(shard_corpus_prefix) &&
                is_result_file(name.substr(shard_corpus_prefix.size()))) {
                found.emplace(name, entry.path().string());
            }
        }
    }
    std::vector<std::string> paths;
    for (const auto& [name, path] : found) {
        paths.push_back(path);
    }
    return paths;
}

Corpus gather_corpus(const std::vector<std::string>& paths) {
    std::vector<Corpus> corpora;
    for (const std::string& given : paths) {
        for (const std::string& path : corpus_files_at(given)) {
            auto read = read_corpus(path);
            if (!read) {
                warn("skipping the corpus {}: {}", path, read.error());
                continue;
            }
            if (read->damaged > 0) {
                warn("skipping {} damaged lines of the corpus {}", read->damaged, path);
            }
            corpora.push_back(std::move(read->entries));
        }
    }
    return join_corpora(corpora);
}

namespace fs = std::filesystem;

std::string last_merge_json(const std::string& folder, const MergeInputs& inputs) {
    using Json = nlohmann::ordered_json;
    std::error_code ignored;
    Json folders = Json::array();
    for (const std::string& part : inputs.folders) {
        folders.push_back(fs::proximate(part, folder, ignored).string());
    }
    Json all = {
        {"folders", folders},
        {"known", inputs.known.empty() ? "" : fs::absolute(inputs.known, ignored).string()}};
    if (!inputs.previous.empty()) {
        all["previous"] = fs::absolute(inputs.previous, ignored).string();
        all["only_new"] = inputs.only_new;
    }
    return all.dump(1, ' ', false, Json::error_handler_t::replace) + "\n";
}

bool was_merged(const std::string& folder) {
    std::error_code ignored;
    return fs::exists(fs::path{folder} / last_merge_file, ignored);
}

std::expected<MergeInputs, std::string> inputs_of_reports(const std::string& folder) {
    if (!was_merged(folder)) {
        return MergeInputs{{folder}, ""};
    }
    std::string const path = (fs::path{folder} / last_merge_file).string();
    auto const read = read_text(path);
    if (!read) {
        return std::unexpected(fmt::format("{}: {}", path, read.error()));
    }
    MergeInputs inputs;
    try {
        auto const all = parse_json(read->text).value_or(nullptr);
        all.at("known").get_to(inputs.known);
        inputs.previous = all.value("previous", "");
        inputs.only_new = all.value("only_new", false);
        all.at("folders").get_to(inputs.folders);
    } catch (const nlohmann::ordered_json::exception&) {
        inputs.folders.clear();
    }
    if (inputs.folders.empty()) {
        return std::unexpected(fmt::format("{} is damaged; `merge` writes it again", path));
    }
    std::error_code ignored;
    if (!inputs.known.empty() && !fs::is_regular_file(inputs.known, ignored)) {
        return std::unexpected(
            fmt::format("the known findings of the merge are no longer in {}", inputs.known));
    }
    for (std::string& part : inputs.folders) {
        part = part == "." ? folder : fs::proximate(fs::path{folder} / part, ignored).string();
        if (!fs::is_directory(part, ignored)) {
            return std::unexpected(fmt::format(
                "the reports in {} include the results of {}, which is gone", folder, part));
        }
    }
    return inputs;
}

}  // namespace brokersim
