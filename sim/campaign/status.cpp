// Writes and sums up status files, and detects shards whose process has died.
#include "sim/campaign/status.h"

#include "broker_core/base/probes.h"
#include "files/escape.h"
#include "files/installation.h"
#include "files/json_text.h"
#include "files/text_input.h"
#include "files/write_file.h"
#include "reports/results/manifest.h"
#include "reports/results/merge.h"
#include "sim/campaign/campaign_folder.h"
#include "sim/process/exit_code.h"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cmath>
#include <ctime>
#include <expected>
#include <filesystem>
#include <optional>
#include <unistd.h>
#include <vector>

namespace brokersim {
namespace {

namespace fs = std::filesystem;
using Json = nlohmann::ordered_json;

/// A shard counts as lost after this long without a status update. It writes one every five seconds
/// while it runs seeds, but not while it publishes.
constexpr std::int64_t silence_max_s = 60;
constexpr std::int64_t publishing_max_s = 3600;

/// The keys that a complete status file has.
constexpr std::array<const char*, 15> status_keys = {
    "phase",         "shard",        "seeds",     "seeds_per_s", "chunks",
    "chunks_in_all", "elapsed_s",    "failed",    "void",        "inconclusive",
    "probes",        "probes_known", "rechecked", "differences", "troubles"};
constexpr std::array<const char*, 10> summed = {
    "seeds", "seeds_per_s",  "chunks",    "chunks_in_all", "failed",
    "void",  "inconclusive", "rechecked", "differences",   "troubles"};

double tenths(double value) {
    return std::round(value * 10) / 10;
}

double in_seconds(std::int64_t nanoseconds) {
    return static_cast<double>(nanoseconds) / 1e9;
}

std::string part_path(const std::string& folder, const reports::Manifest& manifest) {
    return manifest.shards == 1 ? folder + "/status.json"
                                : fmt::format("{}/status-{:02}-of-{:02}.json", folder,
                                              manifest.shard + 1, manifest.shards);
}

/// Why an unfinished shard counts as lost: its process is gone or silent. Empty if it still runs or
/// is over.
std::string loss_of(const Json& part) {
    if (part.at("phase") == "over" || !part.contains("written_at")) {
        return "";
    }
    std::int64_t const silent_s = std::time(nullptr) - part.at("written_at").get<std::int64_t>();
    bool const here = part.value("host", "") == host_name();
    bool const gone = here && kill(part.at("pid").get<int>(), 0) != 0 && errno == ESRCH;
    if (gone) {
        return fmt::format("its process {} is gone", part.at("pid").dump());
    }
    bool const silent =
        silent_s > (part.at("phase") == "publish" ? publishing_max_s : silence_max_s);
    return silent ? fmt::format("no sign of life for {} s from process {} on {}", silent_s,
                                part.at("pid").dump(), part.value("host", "?"))
                  : "";
}

std::expected<Json, std::string> read_part(const std::string& path) {
    auto const read = read_text(path);
    if (!read) {
        return std::unexpected(fmt::format("{}: {}", path, read.error()));
    }
    auto const part = parse_json(read->text);
    if (!part) {
        return std::unexpected(fmt::format("{}:{}", path, in_words(part.error(), read->text)));
    }
    for (const char* const key : status_keys) {
        if (!part->is_object() || !part->contains(key)) {
            return std::unexpected(fmt::format("{}:1:1: \"{}\" is missing", path, key));
        }
    }
    return *part;
}

void add_counts(Json& to, const Json& from, const char* name) {
    if (from.contains(name)) {
        for (const auto& [signature, seeds] : from.at(name).items()) {
            to[name][signature] =
                to[name].value(signature, std::uint64_t{0}) + seeds.get<std::uint64_t>();
        }
    }
}

/// Sums the status files of all shards into one object with the same fields.
Json sum_of(const std::vector<Json>& parts) {
    Json sum = parts.front();
    for (std::size_t i = 1; i < parts.size(); ++i) {
        const Json& part = parts[i];
        for (const char* const key : summed) {
            sum[key] = part.at(key).is_number_integer()
                           ? Json(sum[key].get<std::int64_t>() + part.at(key).get<std::int64_t>())
                           : Json(tenths(sum[key].get<double>() + part.at(key).get<double>()));
        }
        for (const char* const key : {"elapsed_s", "probes"}) {
            sum[key] = std::max(sum[key], part.at(key));
        }
        for (const char* const name : {"signatures", "findings", "planted"}) {
            add_counts(sum, part, name);
        }
        sum["phase"] = sum["phase"] == "over" ? part.at("phase") : sum["phase"];
    }
    if (parts.size() > 1) {
        std::string const shard = parts.front().at("shard").get<std::string>();
        sum["shard"] = fmt::format("{} of {}", parts.size(), shard.substr(shard.find('/') + 1));
        sum["parts"] = parts;
    }
    return sum;
}

std::string line_of(const Json& status) {
    auto const field = [&](const char* key) {
        const Json& value = status.at(key);
        return value.is_string() ? value.get<std::string>() : value.dump();
    };
    return fmt::format(
        "{}  {}  {} seeds, {}/s  {} chunks of {}  {} s\n",
        status.value("lost", "").empty() ? field("phase") : "DEAD",
        status.contains("parts") ? field("shard") + " shards begun" : "shard " + field("shard"),
        field("seeds"), field("seeds_per_s"), field("chunks"),
        field("chunks_in_all") == "0" ? "?" : field("chunks_in_all"), field("elapsed_s"));
}

/// Advice for a shard that has stopped before it was done.
std::string advice_for(const std::string& folder, const Json& part) {
    std::string const lost = part.value("lost", "");
    std::string const end = part.value("end", "");
    bool const unfinished = end == "signal" || end == "disk full";
    if (lost.empty() && !unfinished) {
        return "";
    }
    std::string const shard = part.at("shard").get<std::string>();
    std::size_t const slash = shard.find('/');
    return fmt::format(
        "{}; to go on:\n    {}\n", lost.empty() ? "stopped: " + end : lost,
        resume_command(folder, static_cast<std::uint32_t>(std::stoul(shard.substr(0, slash)) - 1),
                       static_cast<std::uint32_t>(std::stoul(shard.substr(slash + 1)))));
}

/// The problems and the findings in a status, or in its "merged" result.
std::string failures_text(const Json& status) {
    std::string text;
    if (status.contains("problems")) {  // they include the pins
        for (const Json& problem : status.at("problems")) {
            text += fmt::format("{}: {}\n", problem.at("name").get<std::string>(),
                                problem.at("text").get<std::string>());
        }
    } else {
        for (const Json& pin : status.value("bad_pins", Json::array())) {
            text += fmt::format("pin {}: {}\n", pin.at("path").get<std::string>(),
                                pin.at("text").get<std::string>());
        }
    }
    // Older status files have only "signatures", which includes those of planted bugs.
    Json const findings = status.value("findings", status.value("signatures", Json::object()));
    for (const auto& [signature, seeds] : findings.items()) {
        text += fmt::format("\"{}\":{}\n", signature, seeds.dump());
    }
    return text;
}

std::string text_of(const std::string& folder, const std::vector<Json>& parts, const Json& sum) {
    std::string text = line_of(sum);
    text += fmt::format(
        "failed {}  void {}  inconclusive {}  probes {}/{}  checked twice {}, {} differences  "
        "troubles {}\n",
        sum.at("failed").dump(), sum.at("void").dump(), sum.at("inconclusive").dump(),
        sum.at("probes").dump(), sum.at("probes_known").dump(), sum.at("rechecked").dump(),
        sum.at("differences").dump(), sum.at("troubles").dump());
    std::string const failures = failures_text(sum);
    bool const failed_elsewhere =
        sum.contains("merged") &&
        (sum.at("merged").at("failed") != 0 || !sum.at("merged").at("problems").empty());
    text += failures.empty() && !failed_elsewhere ? "no failure so far\n" : failures;
    if (std::size_t const planted = sum.value("planted", Json::object()).size(); planted > 0) {
        text += fmt::format("planted bugs: {} signature{}\n", planted, planted == 1 ? "" : "s");
    }
    for (const Json& part : parts) {
        text += (parts.size() > 1 ? line_of(part) : "") + advice_for(folder, part);
    }
    return text;
}

}  // namespace

void ShardState::add(const reports::ChunkResult& chunk, const reports::Manifest& manifest) {
    ++chunks;
    if (!chunk.is_canary(manifest)) {
        total.add(chunk);
    }
}

void ShardState::add(const reports::SeedResult& seed) {
    if (reports::is_finding(seed) &&
        ++(seed.mutant.empty() ? signatures : planted)[seed.signature] == 1) {
        last_new_ns = elapsed_ns;
    }
}

std::string host_name() {
    char name[256] = "";
    gethostname(name, sizeof name - 1);
    return name;
}

void write_status(const std::string& folder, const reports::Manifest& manifest,
                  const ShardState& state, std::string_view phase, std::string_view end) {
    std::map<std::string, std::uint64_t> all = state.planted;
    all.insert(state.signatures.begin(), state.signatures.end());
    Json bad_pins = Json::array();
    for (const auto& [path, pin] : state.pins) {
        if (pin.outcome != reports::PinResult::Outcome::ok) {
            bad_pins.push_back({{"path", path}, {"text", pin.text}});
        }
    }
    double const elapsed = std::max(in_seconds(state.elapsed_ns), 1e-3);
    Json const status = {{"v", 1},
                         {"phase", phase},
                         {"end", end},
                         {"pid", getpid()},
                         {"host", host_name()},
                         {"written_at", std::time(nullptr)},
                         {"shard", fmt::format("{}/{}", manifest.shard + 1, manifest.shards)},
                         {"seeds", state.total.seeds},
                         {"seeds_per_s", tenths(static_cast<double>(state.total.seeds) / elapsed)},
                         {"chunks", state.chunks},
                         {"chunks_in_all", state.chunks_in_all},
                         {"elapsed_s", tenths(in_seconds(state.elapsed_ns))},
                         {"virtual_ns", state.total.virtual_ns},
                         {"failed", state.total.failed},
                         {"void", state.total.voided},
                         {"inconclusive", state.total.inconclusive},
                         {"probes", state.total.probes.size()},
                         {"probes_known", broker::probe_count},
                         {"last_new_s", tenths(in_seconds(state.last_new_ns))},
                         {"rechecked", state.rechecked},
                         {"differences", state.differences},
                         {"troubles", state.troubles},
                         {"signatures", all},
                         {"findings", state.signatures},
                         {"planted", state.planted},
                         {"bad_pins", bad_pins}};
    std::string const text = status.dump(-1, ' ', false, Json::error_handler_t::replace) + "\n";
    // The error is ignored: a full disk may have room again at the next update.
    (void)write_file(part_path(folder, manifest), text);
    if (manifest.shards > 1) {
        (void)write_file(folder + "/status.json", text);
    }
}

std::int64_t time_spent_ns(const std::string& folder, const reports::Manifest& manifest) {
    auto const part = read_part(part_path(folder, manifest));
    return part && part->at("elapsed_s").is_number()
               ? static_cast<std::int64_t>(part->at("elapsed_s").get<double>() * 1e9)
               : 0;
}

std::string resume_command(const std::string& folder, std::uint32_t shard, std::uint32_t shards) {
    return fmt::format("{} campaign --resume --out {}{}", program_call(), shell_quoted(folder),
                       shards > 1 ? fmt::format(" --shard {}/{}", shard + 1, shards) : "");
}

namespace {

/// The campaign's result from the reports in the folder, in the words of `merge`; nothing if the
/// folder has no reports.
std::optional<StatusTexts> published_status(const std::string& folder) {
    auto const read = read_text(folder + "/summary.json");
    Json const all = read ? parse_json(read->text).value_or(nullptr) : Json{};
    std::string text = "merged:";
    Json counts = {{"phase", "merged"}};
    for (const char* const key : {"seeds", "passed", "failed", "void", "inconclusive"}) {
        if (!all.is_object() || !all.contains(key) || !all[key].is_number_unsigned()) {
            return std::nullopt;
        }
        counts[key] = all[key];
        text += fmt::format(" {} {}", key, all[key].get<std::uint64_t>());
    }
    counts["bad_pins"] = all.value("bad_pins", Json::array());
    try {
        counts["findings"] = Json::object();
        for (const Json& finding : all.value("findings", Json::array())) {
            counts["findings"][finding.at("signature").get<std::string>()] = finding.at("seeds");
        }
        if (all.contains("problems")) {  // older summaries have only their pins
            counts["problems"] = all.at("problems");
        }
        text += "\n" + failures_text(counts);
        counts.emplace("problems", Json::array());
        return StatusTexts{text, counts.dump()};
    } catch (const Json::exception&) {
        return std::nullopt;
    }
}

}  // namespace

StatusTexts read_status(const std::string& folder) {
    constexpr const char* advice = "a campaign that runs writes it again soon";
    std::vector<std::string> paths;
    std::error_code error;
    for (const fs::directory_entry& entry : fs::directory_iterator{folder, error}) {
        std::string const name = entry.path().filename().string();
        if (name.starts_with("status-") && name.ends_with(".json")) {
            paths.push_back(entry.path().string());
        }
    }
    std::sort(paths.begin(), paths.end());
    if (paths.empty()) {
        paths.push_back((fs::path{folder} / "status.json").string());
    }
    bool const exists = fs::exists(paths.front(), error);
    if (auto merged = exists ? std::nullopt : published_status(folder)) {
        return std::move(*merged);
    }
    if (!exists || fs::file_size(paths.front(), error) == 0) {
        fail_with(ExitCode::usage,
                  "{} has no status.json: not a campaign, or one that has just begun", folder);
    }
    std::vector<Json> parts;
    try {
        for (const std::string& path : paths) {
            auto part = read_part(path);
            if (!part) {
                fail_with(ExitCode::cannot_judge, "{}; {}", part.error(), advice);
            }
            if (std::string const lost = loss_of(*part); !lost.empty()) {
                (*part)["lost"] = lost;
            }
            parts.push_back(std::move(*part));
        }
        Json sum = sum_of(parts);
        bool const runs = std::ranges::any_of(parts, [](const Json& part) {
            return part.at("phase") != "over" && !part.contains("lost");
        });
        auto const published = runs ? std::nullopt : published_status(folder);
        Json const result = published ? Json::parse(published->json) : Json{};
        if (published && was_merged(folder)) {
            sum["merged"] = result;
            return StatusTexts{text_of(folder, parts, sum) + published->text, sum.dump()};
        }
        if (published && sum.at("phase") == "over" && !result.at("problems").empty()) {
            sum["problems"] = result.at("problems");
        }
        return StatusTexts{text_of(folder, parts, sum), sum.dump()};
    } catch (const Json::exception&) {
        fail_with(ExitCode::cannot_judge, "{}:1:1: a value is of another type; {}", paths.front(),
                  advice);
    }
}

}  // namespace brokersim
