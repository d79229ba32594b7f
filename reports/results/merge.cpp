// Adds result files, and sorts the results.
#include "reports/results/merge.h"

#include "reports/results/bugs.h"

#include <fmt/core.h>

#include <algorithm>
#include <tuple>

namespace brokersim::reports {
namespace {

constexpr std::size_t shortest_max = 4;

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
        ResultLine const result = parse_result_line(line);
        if (result.type == "start" && !add_start(result)) {
            refused_.push_back(
                fmt::format("{}: belongs to other sources or another campaign", name));
            return;
        }
        ending = result.reason;
        if (result.type.empty() && last) {
            ++torn_;
        } else if (!add_line(result)) {
            refused_.push_back(fmt::format(
                "{}:{}: the line is damaged: delete it, and `campaign --resume` runs its chunk "
                "again",
                name, number));
        }
    }
    endings_[std::string{name}] = ending;
}

bool Merge::add_line(const ResultLine& line) {
    if (line.type == "chunk") {
        const ChunkResult& chunk = line.chunk;
        if (chunk.seeds != chunk.passed + chunk.failed + chunk.voided + chunk.inconclusive) {
            return false;
        }
        add_chunk(chunk);
    } else if (line.type == "seed") {
        add_seed(line.seed);
    } else if (line.type == "recheck") {
        add_recheck(line.recheck);
    } else if (line.type == "trouble") {
        add_trouble(line.trouble);
    } else if (line.type == "pin") {
        add_pin(pins_, line.pin);
    }
    add_code(code_, line.code);
    return !line.type.empty();
}

bool Merge::add_start(const ResultLine& start) {
    if (source_.empty()) {
        source_ = start.source;
        campaign_ = start.campaign_seed;
    }
    return start.source == source_ && start.campaign_seed == campaign_;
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

std::string title_of(const SignatureRow& row) {
    return row.shares_signature ? row.signature + ", " + row.symptom : row.signature;
}

void keep_if_short(std::vector<SeedResult>& shortest, SeedResult seed) {
    shortest.push_back(std::move(seed));
    std::sort(shortest.begin(), shortest.end(), [](const SeedResult& a, const SeedResult& b) {
        return a.events != b.events ? a.events < b.events : a.seed < b.seed;
    });
    if (shortest.size() > shortest_max) {
        shortest.pop_back();
    }
}

std::vector<SignatureRow> signature_rows(std::vector<SeedResult> seeds) {
    std::map<std::pair<std::string, std::string>, SignatureRow> rows;
    for (SeedResult& seed : seeds) {
        if (!is_finding(seed)) {
            continue;
        }
        std::string const symptom = first_symptom(seed);
        SignatureRow& row = rows[{seed.signature, symptom}];
        row.planted = (row.seeds == 0 || row.planted) && !seed.mutant.empty();
        row.signature = seed.signature;
        row.symptom = symptom;
        ++row.seeds;
        keep_if_short(row.shortest, std::move(seed));
    }
    std::vector<SignatureRow> list;
    for (auto& [key, row] : rows) {
        if (!list.empty() && list.back().signature == row.signature) {
            list.back().shares_signature = row.shares_signature = true;
        }
        list.push_back(std::move(row));
    }
    std::stable_sort(list.begin(), list.end(), [](const SignatureRow& a, const SignatureRow& b) {
        return a.planted != b.planted ? !a.planted : a.seeds > b.seeds;
    });
    return list;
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
