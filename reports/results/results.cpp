// Reads and writes result lines.
#include "reports/results/results.h"

#include "broker_core/base/hash.h"
#include "files/json_text.h"
#include "reports/results/hex_text.h"

#include <fmt/core.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <tuple>

namespace brokersim::reports {
namespace {

constexpr std::array pin_outcomes = {"ok", "stale", "failed", "differs"};

using Json = nlohmann::ordered_json;

std::string line_of(const Json& object) {
    return object.dump(-1, ' ', false, Json::error_handler_t::replace);
}

Json head(std::string_view type) {
    return Json{{"v", 1}, {"type", std::string{type}}};
}

FaultTally tally_of(const Json& counts) {
    return FaultTally{counts.at(0).get<std::uint64_t>(), counts.at(1).get<std::uint64_t>(),
                      counts.at(2).get<std::uint64_t>(), counts.at(3).get<std::uint64_t>()};
}

/// Merges numbers into an ascending list without duplicates.
void add_all(std::vector<std::uint32_t>& list, const std::vector<std::uint32_t>& numbers) {
    for (std::uint32_t const number : numbers) {
        auto const at = std::lower_bound(list.begin(), list.end(), number);
        if (at == list.end() || *at != number) {
            list.insert(at, number);
        }
    }
}

Json checks_json(const CheckCounts& checks) {
    Json object = Json::object();
    for (const CheckCount& one : checks) {
        object[one.id] = one.times;
    }
    return object;
}

CheckCounts checks_of(const Json& json) {
    CheckCounts checks;
    if (!json.contains("checks")) {
        return checks;
    }
    for (const auto& [id, times] : json.at("checks").items()) {
        checks.push_back({id, times.get<std::uint64_t>()});
    }
    return checks;
}

SeedResult seed_of(const Json& json) {
    SeedResult seed;
    seed.scenario = json.at("scenario").get<std::string>();
    seed.scenario_hash = json.at("scenario_hash").get<std::string>();
    seed.mutant = json.value("mutant", "");
    seed.k = json.value("k", std::uint64_t{0});
    seed.seed = from_hex(json.at("seed").get<std::string>());
    seed.verdict = json.at("verdict").get<std::string>();
    seed.expected = json.value("expected", false);
    seed.variation = json.value("variation", "");
    seed.listed = json.value("listed", false);
    seed.violated = json.at("violated").get<std::vector<std::string>>();
    seed.signature = json.at("signature").get<std::string>();
    seed.symptoms = json.value("symptoms", std::vector<std::string>{});
    seed.resembles = json.value("resembles", std::vector<std::string>{});
    seed.summary = json.value("summary", "");
    seed.damage = json.value("damage", "");
    seed.mechanism = json.value("mechanism", "");
    seed.cpu_ns = json.value("cpu_ns", std::int64_t{0});
    seed.trace_hash = from_hex(json.at("trace_hash").get<std::string>());
    seed.events = json.at("events").get<std::uint64_t>();
    seed.virtual_ns = json.at("virtual_ns").get<std::int64_t>();
    seed.found_ns = json.value("found_ns", std::int64_t{0});
    seed.wall_ns = json.value("wall_ns", std::int64_t{0});
    seed.acked = json.value("acked", std::int64_t{0});
    seed.asked = json.value("asked", std::uint64_t{0});
    seed.never_sent = json.value("never_sent", std::uint64_t{0});
    seed.lost_legally = json.value("lost_legally", std::uint64_t{0});
    seed.is_excused = json.value("excused", false);
    seed.lost = json.value("lost", std::int64_t{0});
    seed.duplicated = json.value("duplicated", std::int64_t{0});
    for (const auto& [kind, counts] : json.at("faults").items()) {
        seed.faults[kind] = tally_of(counts);
    }
    seed.probes = json.at("probes").get<std::vector<std::uint32_t>>();
    seed.checks = checks_of(json);
    seed.sometimes = json.value("sometimes", std::vector<std::uint32_t>{});
    return seed;
}

ChunkResult chunk_of(const Json& json) {
    ChunkResult chunk;
    chunk.scenario = json.at("scenario").get<std::string>();
    chunk.scenario_hash = json.at("scenario_hash").get<std::string>();
    chunk.mutant = json.at("mutant").get<std::string>();
    chunk.chunk = json.at("chunk").get<std::uint64_t>();
    chunk.seeds = json.at("seeds").get<std::uint64_t>();
    chunk.passed = json.at("pass").get<std::uint64_t>();
    chunk.failed = json.at("fail").get<std::uint64_t>();
    chunk.voided = json.at("void").get<std::uint64_t>();
    chunk.inconclusive = json.at("inconclusive").get<std::uint64_t>();
    chunk.cut_off = json.value("cut_off", std::uint64_t{0});
    chunk.listed = json.value("listed", std::uint64_t{0});
    chunk.expected = json.at("expected").get<std::uint64_t>();
    chunk.fold = from_hex(json.at("fold").get<std::string>());
    chunk.events = json.at("events").get<std::uint64_t>();
    chunk.virtual_ns = json.at("virtual_ns").get<std::int64_t>();
    chunk.wall_ns = json.value("wall_ns", std::int64_t{0});
    chunk.acked = json.at("acked").get<std::int64_t>();
    chunk.asked = json.value("asked", std::uint64_t{0});
    chunk.never_sent = json.value("never_sent", std::uint64_t{0});
    chunk.lost_legally = json.value("lost_legally", std::uint64_t{0});
    chunk.excused = json.value("excused", std::uint64_t{0});
    for (const auto& [kind, sums] : json.at("faults").items()) {
        chunk.faults[kind] =
            FaultSums{tally_of(sums), sums.at(4).get<std::uint64_t>(),
                      sums.at(5).get<std::uint64_t>(), sums.at(6).get<std::uint64_t>()};
    }
    chunk.probes = json.at("probes").get<std::vector<std::uint32_t>>();
    chunk.probe_seeds = json.value("probe_seeds", std::vector<std::uint64_t>{});
    chunk.cpu_ns = json.value("cpu_ns", std::int64_t{0});
    chunk.checks = checks_of(json);
    chunk.sometimes = json.value("sometimes", std::vector<std::uint32_t>{});
    return chunk;
}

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

std::string to_json(const SeedResult& result, bool wall) {
    Json json = head("seed");
    json["scenario"] = result.scenario;
    json["scenario_hash"] = result.scenario_hash;
    json["mutant"] = result.mutant;
    json["k"] = result.k;
    json["seed"] = seed_text(result.seed);
    if (!result.variation.empty()) {
        json["variation"] = result.variation;
    }
    json["verdict"] = result.verdict;
    json["expected"] = result.expected;
    if (result.listed) {
        json["listed"] = true;
    }
    json["violated"] = result.violated;
    json["signature"] = result.signature;
    if (!result.symptoms.empty()) {
        json["symptoms"] = result.symptoms;
    }
    if (!result.resembles.empty()) {
        json["resembles"] = result.resembles;
    }
    json["summary"] = result.summary;
    if (!result.damage.empty()) {
        json["damage"] = result.damage;
    }
    if (!result.mechanism.empty()) {
        json["mechanism"] = result.mechanism;
    }
    json["trace_hash"] = fmt::format("{:016x}", result.trace_hash);
    json["events"] = result.events;
    json["virtual_ns"] = result.virtual_ns;
    if (result.found_ns != 0) {
        json["found_ns"] = result.found_ns;
    }
    if (wall) {
        json["wall_ns"] = result.wall_ns;
        json["cpu_ns"] = result.cpu_ns;
    }
    json["acked"] = result.acked;
    json["asked"] = result.asked;
    json["never_sent"] = result.never_sent;
    json["lost_legally"] = result.lost_legally;
    if (result.is_excused) {
        json["excused"] = true;
    }
    json["lost"] = result.lost;
    json["duplicated"] = result.duplicated;
    json["faults"] = Json::object();
    for (const auto& [kind, counts] : result.faults) {
        json["faults"][kind] = {counts.scheduled, counts.fired, counts.due, counts.effective};
    }
    json["probes"] = result.probes;
    json["checks"] = checks_json(result.checks);
    json["sometimes"] = result.sometimes;
    return line_of(json);
}

void FaultSums::add(const FaultTally& seed) {
    add(FaultSums{seed, seed.scheduled > 0 ? 1U : 0U, seed.due > 0 ? 1U : 0U,
                  seed.effective > 0 ? 1U : 0U});
}

void FaultSums::add(const FaultSums& other) {
    elements.scheduled += other.elements.scheduled;
    elements.fired += other.elements.fired;
    elements.due += other.elements.due;
    elements.effective += other.elements.effective;
    seeds += other.seeds;
    seeds_due += other.seeds_due;
    seeds_effective += other.seeds_effective;
}

std::string weakness_of(std::string_view kind, const FaultSums& sums) {
    constexpr std::uint64_t enough_seeds = 50;
    if (sums.seeds_due >= enough_seeds && sums.seeds_effective * 2 < sums.seeds_due) {
        return fmt::format("{} took effect in {} of {} seeds", kind, sums.seeds_effective,
                           sums.seeds_due);
    }
    // Also compare with the number of seeds that planned this kind of fault: the test above misses
    // a kind that never finds a target, or that the limits always refuse.
    if (sums.seeds >= enough_seeds && sums.seeds_effective * 20 < sums.seeds) {
        return fmt::format("{} was planned in {} seeds and took effect in {}", kind, sums.seeds,
                           sums.seeds_effective);
    }
    return "";
}

void ChunkResult::add(const SeedResult& seed) {
    ++seeds;
    passed += seed.verdict == "pass" ? 1U : 0U;
    failed += seed.verdict == "fail" ? 1U : 0U;
    voided += seed.verdict == "void" ? 1U : 0U;
    inconclusive += seed.verdict == "inconclusive" ? 1U : 0U;
    cut_off += is_cut_off(seed) ? 1U : 0U;
    listed += seed.listed ? 1U : 0U;
    expected += seed.expected ? 1U : 0U;
    fold = broker::fold64(fold, seed.trace_hash);
    events += seed.events;
    virtual_ns += seed.virtual_ns;
    wall_ns += seed.wall_ns;
    acked += seed.acked;
    asked += seed.asked;
    never_sent += seed.never_sent;
    lost_legally += seed.lost_legally;
    excused += seed.is_excused ? 1U : 0U;
    for (const auto& [kind, counts] : seed.faults) {
        faults[kind].add(counts);
    }
    cpu_ns += seed.cpu_ns;
    for (std::uint32_t const probe : seed.probes) {
        auto const place = std::ranges::lower_bound(probes, probe) - probes.begin();
        if (place == std::ssize(probes) || probes[static_cast<std::size_t>(place)] != probe) {
            probes.insert(probes.begin() + place, probe);
            probe_seeds.insert(probe_seeds.begin() + place, 0);
        }
        ++probe_seeds[static_cast<std::size_t>(place)];
    }
    add_checks(checks, seed.checks);
    add_all(sometimes, seed.sometimes);
}

std::string to_json(const ChunkResult& result, bool wall) {
    Json json = head("chunk");
    json["scenario"] = result.scenario;
    json["scenario_hash"] = result.scenario_hash;
    json["mutant"] = result.mutant;
    json["chunk"] = result.chunk;
    json["seeds"] = result.seeds;
    json["pass"] = result.passed;
    json["fail"] = result.failed;
    json["void"] = result.voided;
    json["inconclusive"] = result.inconclusive;
    if (result.cut_off > 0) {
        json["cut_off"] = result.cut_off;
    }
    if (result.listed > 0) {
        json["listed"] = result.listed;
    }
    json["expected"] = result.expected;
    json["fold"] = fmt::format("{:016x}", result.fold);
    json["events"] = result.events;
    json["virtual_ns"] = result.virtual_ns;
    if (wall) {
        json["wall_ns"] = result.wall_ns;
        json["cpu_ns"] = result.cpu_ns;
    }
    json["acked"] = result.acked;
    json["asked"] = result.asked;
    json["never_sent"] = result.never_sent;
    json["lost_legally"] = result.lost_legally;
    if (result.excused > 0) {
        json["excused"] = result.excused;
    }
    json["faults"] = Json::object();
    for (const auto& [kind, sums] : result.faults) {
        const FaultTally& all = sums.elements;
        json["faults"][kind] = {all.scheduled,       all.fired,  all.due,
                                all.effective,       sums.seeds, sums.seeds_due,
                                sums.seeds_effective};
    }
    json["probes"] = result.probes;
    if (!result.probe_seeds.empty()) {
        json["probe_seeds"] = result.probe_seeds;
    }
    json["checks"] = checks_json(result.checks);
    json["sometimes"] = result.sometimes;
    return line_of(json);
}

std::string to_json(const Recheck& recheck) {
    Json json = head("recheck");
    json["chunk"] = recheck.chunk;
    json["equal"] = recheck.equal;
    json["detail"] = recheck.detail;
    return line_of(json);
}

std::string to_json(const Trouble& trouble) {
    Json json = head("trouble");
    json["scenario"] = trouble.scenario;
    json["seed"] = seed_text(trouble.seed);
    json["what"] = trouble.what;
    if (trouble.chunk) {
        json["chunk"] = *trouble.chunk;
    }
    return line_of(json);
}

void add_pin(std::map<std::string, PinResult>& pins, const PinResult& pin) {
    auto const rank = [](const PinResult& each) {
        return std::tuple{each.was_replayed(), each.outcome, each.text};
    };
    PinResult& kept = pins.try_emplace(pin.path, pin).first->second;
    if (rank(kept) < rank(pin)) {
        kept = pin;
    }
}

std::string to_json(const PinResult& pin) {
    Json json = head("pin");
    json["path"] = pin.path;
    json["outcome"] = pin_outcomes.at(static_cast<std::size_t>(pin.outcome));
    json["text"] = pin.text;
    return line_of(json);
}

std::string start_line(const Manifest& manifest, std::string_view host, std::int64_t pid,
                       std::uint32_t attempt) {
    Json json = head("start");
    json["campaign_seed"] = seed_text(manifest.campaign_seed);
    json["shard"] = manifest.shard;
    json["shards"] = manifest.shards;
    json["attempt"] = attempt;
    json["host"] = std::string{host};
    json["pid"] = pid;
    json["source"] = manifest.source;
    json["build"] = manifest.build;
    return line_of(json);
}

std::string code_line(const ReachedCode& code) {
    Json json = head("code");
    json["lines"] = Json::object();
    json["changed"] = Json::object();
    for (const auto& [at, line] : code) {
        json["lines"][at.first][line.function].push_back(at.second);
        if (line.is_changed) {
            json["changed"][at.first].push_back(at.second);
        }
    }
    return line_of(json);
}

std::string reached_line(std::int64_t elapsed_ns, const std::vector<FileAndLine>& lines) {
    Json json = head("reached");
    json["elapsed_ns"] = elapsed_ns;
    json["lines"] = Json::object();
    for (const auto& [file, line] : lines) {
        json["lines"][file].push_back(line);
    }
    return line_of(json);
}

std::string end_line(std::string_view reason, std::uint64_t seeds) {
    Json json = head("end");
    json["reason"] = std::string{reason};
    json["seeds"] = seeds;
    return line_of(json);
}

ResultLine parse_result_line(std::string_view line) {
    ResultLine result;
    try {
        Json const json = parse_json(line).value_or(nullptr);
        if (json.at("v").get<int>() != 1) {
            return result;
        }
        std::string const type = json.at("type").get<std::string>();
        if (type == "seed") {
            result.seed = seed_of(json);
        } else if (type == "chunk") {
            result.chunk = chunk_of(json);
        } else if (type == "recheck") {
            result.recheck = Recheck{json.at("chunk").get<std::uint64_t>(),
                                     json.at("equal").get<bool>(), json.value("detail", "")};
        } else if (type == "trouble") {
            result.trouble =
                Trouble{json.at("scenario").get<std::string>(),
                        from_hex(json.at("seed").get<std::string>()), json.value("what", "")};
            if (json.contains("chunk")) {
                result.trouble.chunk = json.at("chunk").get<std::uint64_t>();
            }
        } else if (type == "pin") {
            auto const outcome = static_cast<std::size_t>(
                std::ranges::find(pin_outcomes, json.at("outcome").get<std::string>()) -
                pin_outcomes.begin());
            if (outcome == pin_outcomes.size()) {
                return result;
            }
            result.pin =
                PinResult{json.at("path").get<std::string>(),
                          static_cast<PinResult::Outcome>(outcome), json.value("text", "")};
        } else if (type == "code" || type == "reached") {
            result.code = type == "code" ? code_of(json) : reached_of(json);
        } else if (type == "start") {
            result.source = json.at("source").get<std::string>();
            result.campaign_seed = json.at("campaign_seed").get<std::string>();
        } else if (type == "end") {
            result.reason = json.at("reason").get<std::string>();
        } else {
            return result;
        }
        result.type = type;
    } catch (const Json::exception&) {
        result = ResultLine{};
    }
    return result;
}

}  // namespace brokersim::reports
