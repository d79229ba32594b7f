// Reads and writes result lines.
#include "reports/results/results.h"

#include "broker_core/base/hash.h"
#include "reports/results/stored_members.h"

#include <algorithm>
#include <array>
#include <tuple>
#include <utility>

namespace brokersim::reports {
namespace {

constexpr std::array pin_outcomes = {"ok", "stale", "failed", "differs"};

using Json = nlohmann::ordered_json;

/// Merges numbers into an ascending list without duplicates.
void add_all(std::vector<std::uint32_t>& list, const std::vector<std::uint32_t>& numbers) {
    for (std::uint32_t const number : numbers) {
        auto const at = std::lower_bound(list.begin(), list.end(), number);
        if (at == list.end() || *at != number) {
            list.insert(at, number);
        }
    }
}

void count_probe(ChunkResult& chunk, std::uint32_t probe, std::uint64_t seeds) {
    auto const at = std::ranges::lower_bound(chunk.probes, probe);
    auto const count = chunk.probe_seeds.begin() + (at - chunk.probes.begin());
    if (at != chunk.probes.end() && *at == probe) {
        *count += seeds;
    } else {
        chunk.probes.insert(at, probe);
        chunk.probe_seeds.insert(count, seeds);
    }
}

/// wall: whether the line has the real times, which differ between equal runs.
template <class Result>
std::string result_line(std::string_view type, const Result& result, bool wall = true) {
    Json json = StoredMembers::write(result);
    if (!wall) {
        json.erase("wall_ns");
        json.erase("cpu_ns");
    }
    return typed_line(type, json);
}

}  // namespace

void to_json(Json& json, const FaultTally& tally) {
    json = {tally.scheduled, tally.fired, tally.due, tally.effective};
}

void from_json(const Json& json, FaultTally& tally) {
    tally = {json.at(0), json.at(1), json.at(2), json.at(3)};
}

void to_json(Json& json, const FaultSums& sums) {
    json = sums.elements;
    json.insert(json.end(), {sums.seeds, sums.seeds_due, sums.seeds_effective});
}

void from_json(const Json& json, FaultSums& sums) {
    sums = {json.get<FaultTally>(), json.at(4), json.at(5), json.at(6)};
}

std::string typed_line(std::string_view type, const Json& members) {
    Json line = {{"v", 1}, {"type", type}};
    line.update(members);
    return json_text(line);
}

Json counts_json(const CheckCounts& counts) {
    Json by_id = Json::object();
    for (const CheckCount& one : counts) {
        by_id.get_ref<Json::object_t&>().emplace_back(one.id, one.times);  // [] would search
    }
    return by_id;
}

Json fault_sums_json(const std::map<std::string, FaultSums>& faults) {
    Json by_kind = Json::object();
    for (const auto& [kind, sums] : faults) {
        by_kind[kind] = {sums.elements.scheduled, sums.elements.fired, sums.elements.effective,
                         sums.seeds, sums.seeds_effective};
    }
    return by_kind;
}

void counts_member(StoredMembers& json, const char* key, CheckCounts& checks) {
    Json by_id = counts_json(checks);
    json.optional(key, by_id);
    if (json.is_reading()) {
        for (const auto& [id, times] : by_id.items()) {
            checks.push_back({id, times});
        }
    }
}

void members(StoredMembers& json, ShareSums& share) {
    json.required("that", share.that);
    json.required("at_least_ppb", share.at_least_ppb);
    json.required("seeds_min", share.seeds_min);
    json.required("seeds", share.seeds);
    json.required("held", share.held);
    json.hex("missed_in", share.missed_in, seed_text);
}

std::string ShareSums::breach() const {
    if (seeds < seeds_min || held * 1'000'000'000 >= seeds * at_least_ppb) {
        return "";
    }
    return fmt::format("{} held in {} of {} seeds, and must in {} %; seed {} missed it", that, held,
                       seeds, static_cast<double>(at_least_ppb) / 1e7, seed_text(missed_in));
}

namespace {

void add_shares(std::vector<ShareSums>& sums, const std::vector<ShareSums>& more) {
    for (const ShareSums& one : more) {
        if (auto const sum = std::ranges::find(sums, one.that, &ShareSums::that);
            sum == sums.end()) {
            sums.push_back(one);
        } else {
            sum->missed_in = sum->held < sum->seeds ? sum->missed_in : one.missed_in;
            sum->seeds += one.seeds;
            sum->held += one.held;
        }
    }
}

}  // namespace

void members(StoredMembers& json, SeedResult& seed) {
    json.required("scenario", seed.scenario);
    json.required("scenario_hash", seed.scenario_hash);
    json.optional("mutant", seed.mutant);
    json.optional("k", seed.k);
    json.hex("seed", seed.seed, seed_text);
    json.sparse("variation", seed.variation);
    json.required("verdict", seed.verdict);
    json.optional("expected", seed.expected);
    json.sparse("listed", seed.listed);
    json.required("violated", seed.violated);
    json.required("signature", seed.signature);
    json.sparse("symptoms", seed.symptoms);
    json.sparse("resembles", seed.resembles);
    json.optional("summary", seed.summary);
    json.sparse("damage", seed.damage);
    json.sparse("mechanism", seed.mechanism);
    json.hex("trace_hash", seed.trace_hash, hash_text);
    json.required("events", seed.events);
    json.required("virtual_ns", seed.virtual_ns);
    json.sparse("found_ns", seed.found_ns);
    json.optional("wall_ns", seed.wall_ns);
    json.optional("cpu_ns", seed.cpu_ns);
    json.optional("acked", seed.acked);
    json.optional("asked", seed.asked);
    json.optional("never_sent", seed.never_sent);
    json.optional("lost_legally", seed.lost_legally);
    json.sparse("excused", seed.is_excused);
    json.optional("lost", seed.lost);
    json.optional("duplicated", seed.duplicated);
    json.required("faults", seed.faults);
    json.required("probes", seed.probes);
    counts_member(json, "checks", seed.checks);
    json.optional("sometimes", seed.sometimes);
    json.sparse_list("shares", seed.shares);
}

std::string to_json(const SeedResult& result, bool wall) {
    return result_line("seed", result, wall);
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
        count_probe(*this, probe, 1);
    }
    add_checks(checks, seed.checks);
    add_all(sometimes, seed.sometimes);
    add_shares(shares, seed.shares);
}

void ChunkResult::add(const ChunkResult& more) {
    using Self = ChunkResult;
    for (auto const count :
         {&Self::seeds, &Self::passed, &Self::failed, &Self::voided, &Self::inconclusive,
          &Self::expected, &Self::events, &Self::asked, &Self::never_sent, &Self::cut_off,
          &Self::listed, &Self::lost_legally, &Self::excused}) {
        this->*count += more.*count;
    }
    for (auto const count : {&Self::virtual_ns, &Self::wall_ns, &Self::cpu_ns, &Self::acked}) {
        this->*count += more.*count;
    }
    for (const auto& [kind, sums] : more.faults) {
        faults[kind].add(sums);
    }
    bool const is_counted = more.probe_seeds.size() == more.probes.size();
    for (std::size_t i = 0; i < more.probes.size(); ++i) {
        count_probe(*this, more.probes[i], is_counted ? more.probe_seeds[i] : 0);
    }
    add_checks(checks, more.checks);
    add_all(sometimes, more.sometimes);
    add_shares(shares, more.shares);
}

bool ChunkResult::is_canary(const Manifest& manifest) const {
    return !mutant.empty() || std::ranges::any_of(manifest.scenarios, [this](const auto& one) {
        return one.hash == scenario_hash && one.is_canary();
    });
}

void members(StoredMembers& json, ChunkResult& chunk) {
    json.required("scenario", chunk.scenario);
    json.required("scenario_hash", chunk.scenario_hash);
    json.required("mutant", chunk.mutant);
    json.required("chunk", chunk.chunk);
    json.required("seeds", chunk.seeds);
    json.required("pass", chunk.passed);
    json.required("fail", chunk.failed);
    json.required("void", chunk.voided);
    json.required("inconclusive", chunk.inconclusive);
    json.sparse("cut_off", chunk.cut_off);
    json.sparse("listed", chunk.listed);
    json.required("expected", chunk.expected);
    json.hex("fold", chunk.fold, hash_text);
    json.required("events", chunk.events);
    json.required("virtual_ns", chunk.virtual_ns);
    json.optional("wall_ns", chunk.wall_ns);
    json.optional("cpu_ns", chunk.cpu_ns);
    json.required("acked", chunk.acked);
    json.optional("asked", chunk.asked);
    json.optional("never_sent", chunk.never_sent);
    json.optional("lost_legally", chunk.lost_legally);
    json.sparse("excused", chunk.excused);
    json.required("faults", chunk.faults);
    json.required("probes", chunk.probes);
    json.sparse("probe_seeds", chunk.probe_seeds);
    counts_member(json, "checks", chunk.checks);
    json.optional("sometimes", chunk.sometimes);
    json.sparse_list("shares", chunk.shares);
}

std::string to_json(const ChunkResult& result, bool wall) {
    return result_line("chunk", result, wall);
}

void members(StoredMembers& json, Recheck& recheck) {
    json.required("chunk", recheck.chunk);
    json.required("equal", recheck.equal);
    json.optional("detail", recheck.detail);
}

std::string to_json(const Recheck& recheck) {
    return result_line("recheck", recheck);
}

void members(StoredMembers& json, Trouble& trouble) {
    json.required("scenario", trouble.scenario);
    json.hex("seed", trouble.seed, seed_text);
    json.optional("what", trouble.what);
    json.sparse("chunk", trouble.chunk);
}

std::string to_json(const Trouble& trouble) {
    return result_line("trouble", trouble);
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

void members(StoredMembers& json, PinResult& pin) {
    std::string outcome = pin_outcomes.at(std::to_underlying(pin.outcome));
    json.required("path", pin.path);
    json.required("outcome", outcome);
    json.optional("text", pin.text);
    if (auto const at = std::ranges::find(pin_outcomes, outcome); at == pin_outcomes.end()) {
        json.refuse("outcome");
    } else if (json.is_reading()) {
        pin.outcome = static_cast<PinResult::Outcome>(at - pin_outcomes.begin());
    }
}

std::string to_json(const PinResult& pin) {
    return result_line("pin", pin);
}

std::string start_line(const Manifest& manifest, std::string_view host, std::int64_t pid,
                       std::uint32_t attempt) {
    return typed_line("start", {{"campaign_seed", seed_text(manifest.campaign_seed)},
                                {"shard", manifest.shard},
                                {"shards", manifest.shards},
                                {"attempt", attempt},
                                {"host", host},
                                {"pid", pid},
                                {"source", manifest.source},
                                {"build", manifest.build}});
}

std::string code_line(const ReachedCode& code) {
    Json lines = Json::object();
    Json changed = Json::object();
    for (const auto& [at, line] : code) {
        lines[at.first][line.function].push_back(at.second);
        if (line.is_changed) {
            changed[at.first].push_back(at.second);
        }
    }
    return typed_line("code", {{"lines", lines}, {"changed", changed}});
}

std::string reached_line(std::int64_t elapsed_ns, const std::vector<FileAndLine>& lines) {
    Json by_file = Json::object();
    for (const auto& [file, line] : lines) {
        by_file[file].push_back(line);
    }
    return typed_line("reached", {{"elapsed_ns", elapsed_ns}, {"lines", by_file}});
}

std::string end_line(std::string_view reason, std::uint64_t seeds) {
    return typed_line("end", {{"reason", reason}, {"seeds", seeds}});
}

}  // namespace brokersim::reports
