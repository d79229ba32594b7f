// Reads every result file of a folder, and compares what is there with the plan.
#include "sim/campaign/campaign_folder.h"

#include "files/text_input.h"
#include "files/write_file.h"
#include "reports/results/merge.h"
#include "sim/campaign/seed_plan.h"
#include "sim/process/exit_code.h"
#include "sim/process/wall_clock.h"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <unistd.h>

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

}  // namespace brokersim
