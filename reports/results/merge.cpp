// Adds result files, and sorts the results.
#include "reports/results/merge.h"

#include "reports/results/stored_members.h"

#include <fmt/core.h>

#include <algorithm>
#include <tuple>

namespace brokersim::reports {
namespace {

using Json = nlohmann::ordered_json;

ReachedCode code_of(const Json& json) {
    ReachedCode code;
    for (const auto& [file, functions] : json.at("lines").items()) {
        for (const auto& [function, lines] : functions.items()) {
            for (std::uint32_t const line : lines.get<std::vector<std::uint32_t>>()) {
                code[{file, line}].function = function;
            }
        }
    }
    for (const auto& [file, lines] : json.at("changed").items()) {
        for (std::uint32_t const line : lines.get<std::vector<std::uint32_t>>()) {
            code[{file, line}].is_changed = true;
        }
    }
    return code;
}

ReachedCode reached_of(const Json& json) {
    ReachedCode code;
    for (const auto& [file, lines] : json.at("lines").items()) {
        for (std::uint32_t const line : lines.get<std::vector<std::uint32_t>>()) {
            code[{file, line}].reached_ns = json.at("elapsed_ns").get<std::int64_t>();
        }
    }
    return code;
}

}  // namespace

void Merge::add_file(std::string_view name, std::string_view text) {
    std::size_t number = 0;
    std::string ending;
    while (!text.empty()) {
        // The last line may lack its newline; parsing it shows whether it is complete.
        std::size_t const end = text.find('\n');
        bool const last = end == std::string_view::npos;
        std::string_view const line = text.substr(0, end);
        text.remove_prefix(last ? text.size() : end + 1);
        ++number;
        if (line.find_first_not_of(" \t") == std::string_view::npos) {
            continue;
        }
        ending.clear();
        Line const read = add_line(line, ending);
        if (read == Line::foreign) {
            refused_.push_back(
                fmt::format("{}: belongs to other sources or another campaign", name));
            return;
        }
        if (read == Line::unreadable && last) {
            ++torn_;
        } else if (read != Line::added) {
            refused_.push_back(fmt::format(
                "{}:{}: the line is damaged: delete it, and `campaign --resume` runs its chunk "
                "again",
                name, number));
        }
    }
    endings_[std::string{name}] = ending;
}

Merge::Line Merge::add_line(std::string_view line, std::string& ending) try {
    Json const json = parse_json(line).value_or(nullptr);
    std::string const type = json.at("v") == 1 ? json.at("type").get<std::string>() : "";
    if (type == "chunk") {
        ChunkResult const chunk = StoredMembers::read<ChunkResult>(json).value();
        if (chunk.seeds != chunk.passed + chunk.failed + chunk.voided + chunk.inconclusive) {
            return Line::contradictory;
        }
        add_chunk(chunk);
    } else if (type == "seed") {
        add_seed(StoredMembers::read<SeedResult>(json).value());
    } else if (type == "recheck") {
        add_recheck(StoredMembers::read<Recheck>(json).value());
    } else if (type == "trouble") {
        add_trouble(StoredMembers::read<Trouble>(json).value());
    } else if (type == "pin") {
        add_pin(pins_, StoredMembers::read<PinResult>(json).value());
    } else if (type == "code" || type == "reached") {
        add_code(code_, type == "code" ? code_of(json) : reached_of(json));
    } else if (type == "start") {
        std::string const campaign = json.at("source").get<std::string>() + " " +
                                     json.at("campaign_seed").get<std::string>();
        campaign_ = campaign_.empty() ? campaign : campaign_;
        return campaign == campaign_ ? Line::added : Line::foreign;
    } else if (type == "end") {
        json.at("reason").get_to(ending);
    } else {
        return Line::unreadable;
    }
    return Line::added;
} catch (const Json::exception&) {
    return Line::unreadable;
} catch (const std::bad_expected_access<std::string>&) {
    return Line::unreadable;
}

void Merge::add_trouble(const Trouble& trouble) {
    bool const known = std::any_of(troubles_.begin(), troubles_.end(), [&](const Trouble& other) {
        return other.scenario == trouble.scenario && other.seed == trouble.seed &&
               other.what == trouble.what;
    });
    if (!known) {
        troubles_.push_back(trouble);
    }
}

void Merge::add_recheck(const Recheck& recheck) {
    auto const [at, is_new] = rechecks_.emplace(recheck.chunk, recheck);
    // Of several determinism checks of one chunk, keep one that found a difference, whatever the
    // order in which files are read.
    bool const tells_more =
        !recheck.equal && (at->second.equal || recheck.detail < at->second.detail);
    if (!is_new && tells_more) {
        at->second = recheck;
    }
}

void Merge::add_chunk(const ChunkResult& chunk) {
    auto const [at, is_new] = chunks_.emplace(chunk.chunk, chunk);
    if (is_new) {
        return;
    }
    ++duplicates_;
    ChunkResult& first = at->second;
    if (first.cut_off > 0 || chunk.cut_off > 0) {
        // Of two results for one chunk, keep the one with more failures or, on a tie, the more
        // complete one.
        if (std::tie(first.failed, chunk.cut_off, chunk.fold, first.events) <
            std::tie(chunk.failed, first.cut_off, first.fold, chunk.events)) {
            first = chunk;
        }
    } else if (first.fold != chunk.fold || first.scenario_hash != chunk.scenario_hash ||
               first.seeds != chunk.seeds || first.passed != chunk.passed) {
        conflicts_.push_back(
            fmt::format("chunk {} of {} ran twice and differs: {:016x} and {:016x}", chunk.chunk,
                        chunk.scenario, first.fold, chunk.fold));
    }
}

void Merge::add_seed(const SeedResult& seed) {
    auto const [at, is_new] = seeds_.emplace(SeedKey{seed.k, seed.scenario_hash}, seed);
    if (is_new) {
        return;
    }
    SeedResult& first = at->second;
    if (is_cut_off(first) || is_cut_off(seed)) {
        if (std::pair{!is_cut_off(first), first.events} <
            std::pair{!is_cut_off(seed), seed.events}) {
            first = seed;
        }
    } else if (first.trace_hash != seed.trace_hash || first.verdict != seed.verdict) {
        conflicts_.push_back(
            fmt::format("seed {:#x} of {} ran twice and differs: {} {:016x} and "
                        "{} {:016x}",
                        seed.seed, seed.scenario, first.verdict, first.trace_hash, seed.verdict,
                        seed.trace_hash));
    }
}

std::vector<SeedResult> Merge::seeds() const {
    std::vector<SeedResult> list;
    for (const auto& [key, seed] : seeds_) {
        auto const chunk = chunks_.find(seed.k / seeds_per_chunk);
        if (chunk != chunks_.end() && (!is_cut_off(seed) || chunk->second.inconclusive > 0)) {
            list.push_back(seed);
        }
    }
    return list;
}

std::set<std::uint64_t> Merge::begun_chunks() const {
    std::set<std::uint64_t> begun;
    for (const auto& [number, chunk] : chunks_) {
        begun.insert(number);
    }
    for (const auto& [key, seed] : seeds_) {
        begun.insert(seed.k / seeds_per_chunk);
    }
    for (const Trouble& trouble : troubles_) {
        if (trouble.chunk) {
            begun.insert(*trouble.chunk);
        }
    }
    return begun;
}

std::vector<const ChunkResult*> Merge::chunks_without_finding() const {
    std::map<std::uint64_t, std::uint64_t> named;  // failed seeds, by chunk
    for (const auto& [key, seed] : seeds_) {
        named[seed.k / seeds_per_chunk] += seed.verdict == "fail" ? 1U : 0U;
    }
    std::vector<const ChunkResult*> chunks;
    for (const auto& [number, chunk] : chunks_) {
        if (chunk.mutant.empty() && named[number] < chunk.failed) {
            chunks.push_back(&chunk);
        }
    }
    return chunks;
}

std::string Merge::lines() const {
    std::string text;
    for (const auto& [number, chunk] : chunks_) {
        text += to_json(chunk, false) + "\n";
    }
    for (const SeedResult& seed : seeds()) {
        text += to_json(seed, false) + "\n";
    }
    return text;
}

}  // namespace brokersim::reports
