// Percentiles and the most frequent detector, as text and as JSON.
#include "sim/mutants/score.h"

#include "reports/results/results.h"
#include "reports/results/stored_members.h"
#include "scenarios/src/format/properties.h"
#include "sim/mutants/measure.h"
#include "sim/planted/patch_file.h"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <sstream>

namespace brokersim {
namespace {

/// The most frequent value; on a tie, the earliest.
std::string most_frequent(const std::vector<std::string>& values) {
    std::string best;
    std::ptrdiff_t often = 0;
    for (const std::string& value : values) {
        std::ptrdiff_t const count = std::count(values.begin(), values.end(), value);
        if (count > often) {
            often = count;
            best = value;
        }
    }
    return best;
}

/// The anomaly that the clients' history alone shows; empty: none.
std::string history_of(const reports::SeedResult& result) {
    auto const codes = anomaly_codes();
    for (const std::string& id : result.violated) {
        if (std::find(codes.begin(), codes.end(), id) != codes.end()) {
            return id;
        }
    }
    return "";
}

std::string text_of(const MinimalSize& size) {
    return fmt::format("{} brokers, {} faults, {} messages, {} events", size.brokers, size.faults,
                       size.messages, size.events);
}

std::string or_dash(const std::string& text) {
    return text.empty() ? "-" : text;
}

bool is_larger(const MinimalSize& now, const MinimalSize& before) {
    return now.brokers > before.brokers || now.faults > before.faults ||
           now.messages > before.messages || now.events > before.events;
}

std::string seeds_text(std::uint64_t seeds, std::uint64_t budget) {
    return seeds > budget ? fmt::format(">{}", budget) : std::to_string(seeds);
}

using Json = nlohmann::ordered_json;
using reports::StoredMembers;

/// Missing values are null.
Json or_null(const std::string& text) {
    return text.empty() ? Json(nullptr) : Json(text);
}

/// A line about one mutant, with further members.
std::string mutant_line(const PatchFile& patch, const Json& members) {
    Json json = {{"id", or_null(patch.id)}, {"name", patch.name}, {"tier", name_of(patch.tier)}};
    json.update(members);
    return reports::typed_line("mutant", json);
}

constexpr const char* score_columns = "{:<6}{:<31} {:<9}{:>7}  {:>13}  {:<18}{:<22}{:>8}  {}\n";

}  // namespace

std::string detector_of(const reports::SeedResult& result) {
    if (result.violated.empty()) {
        return "";
    }
    auto const is = [&](const char* kind) {
        return result.signature.find(kind) != std::string::npos;
    };
    bool const hung = result.violated.front() == "L5" && !is("L5/repeats") && !is("L5/singles") &&
                      !is("L5/bytes") && !is("L5/reread");
    return hung ? "HANG" : result.violated.front();
}

bool MutantScore::is_later_than_expected() const {
    return !figures.detector.empty() && !patch.detectors.empty() &&
           patch.detectors.front() != figures.detector;
}

bool MutantScore::is_found() const {
    constexpr std::uint64_t of_five = 4;
    std::uint64_t const needed =
        patch.tier == Tier::nightly ? (figures.campaigns * of_five + 4) / 5 : figures.campaigns;
    return figures.campaigns > 0 && figures.found >= std::max<std::uint64_t>(needed, 1);
}

std::uint64_t nearest_rank(std::vector<std::uint64_t> values, std::uint64_t percent) {
    if (values.empty()) {
        return 0;
    }
    std::sort(values.begin(), values.end());
    std::uint64_t const rank = (values.size() * percent + 99) / 100;
    return values[std::max<std::uint64_t>(rank, 1) - 1];
}

MutantScore score_of(const PatchFile& patch, const std::string& scenario, std::uint64_t budget,
                     const std::vector<CampaignOutcome>& outcomes) {
    MutantScore score;
    score.patch = patch;
    score.figures.id = patch.id;
    score.figures.name = patch.name;
    score.figures.tier = name_of(patch.tier);
    score.figures.scenario = scenario;
    score.figures.budget = budget;
    std::vector<std::string> detectors;
    std::vector<std::string> histories;
    std::vector<std::uint64_t> times;
    for (const CampaignOutcome& outcome : outcomes) {
        score.runs += outcome.seeds;
        score.voided += outcome.voided;
        score.wall_ns += outcome.wall_ns;
        score.false_alarms.insert(score.false_alarms.end(), outcome.false_alarms.begin(),
                                  outcome.false_alarms.end());
        if (!outcome.trouble.empty()) {
            score.troubles.push_back(outcome.trouble);
            continue;  // a campaign that the machine spoiled counts as neither found nor missed
        }
        ++score.figures.campaigns;
        score.seeds.push_back(outcome.found ? outcome.seeds : budget + 1);
        if (outcome.found) {
            ++score.figures.found;
            detectors.push_back(detector_of(outcome.first));
            histories.push_back(history_of(outcome.first));
            times.push_back(static_cast<std::uint64_t>(outcome.first.found_ns));
        }
    }
    score.figures.median = nearest_rank(score.seeds, 50);
    score.figures.p95 = nearest_rank(score.seeds, 95);
    score.slowest = nearest_rank(score.seeds, 100);
    score.figures.detector = most_frequent(detectors);
    score.figures.history = most_frequent(histories);
    score.virtual_ns = static_cast<std::int64_t>(nearest_rank(times, 50));
    return score;
}

std::vector<std::string> differences(const MutantScore& now, const AcceptedScore& accepted) {
    constexpr std::uint64_t slower = 4;
    constexpr std::uint64_t few = 10;
    std::vector<std::string> all;
    const AcceptedScore& figures = now.figures;
    if (figures.scenario != accepted.scenario) {
        return all;
    }
    if (figures.detector != accepted.detector) {
        const std::vector<std::string>& order = now.patch.detectors;
        auto const place = [&](const std::string& id) {
            return std::find(order.begin(), order.end(), id);
        };
        bool const later = place(figures.detector) > place(accepted.detector);
        all.push_back(fmt::format("{}: the first detector is {}, it was {}{}", figures.name,
                                  or_dash(figures.detector), or_dash(accepted.detector),
                                  later ? ": the check that found it earlier misses it now" : ""));
    }
    if (figures.median > slower * accepted.median && figures.median > few) {
        all.push_back(fmt::format("{}: half of the campaigns take {} seeds, accepted: {}",
                                  figures.name, seeds_text(figures.median, figures.budget),
                                  accepted.median));
    }
    if (figures.minimal && accepted.minimal && is_larger(*figures.minimal, *accepted.minimal)) {
        all.push_back(fmt::format("{}: the smallest failure has {}, it had {}", figures.name,
                                  text_of(*figures.minimal), text_of(*accepted.minimal)));
    }
    return all;
}

std::string score_head() {
    return fmt::format(score_columns, "id", "name", "tier", "found", "seeds p50/p95",
                       "first detector", "history", "virtual", "minimal");
}

std::string score_line(const MutantScore& score, const AcceptedScore* accepted) {
    constexpr std::int64_t ms = 1'000'000;
    const AcceptedScore& figures = score.figures;
    std::string detector = or_dash(figures.detector);
    if (accepted != nullptr && accepted->scenario == figures.scenario &&
        accepted->detector != figures.detector) {
        detector += fmt::format(" (was {})", or_dash(accepted->detector));
    }
    std::string const seeds = fmt::format("{} / {}", seeds_text(figures.median, figures.budget),
                                          seeds_text(figures.p95, figures.budget));
    std::string const time = figures.found == 0
                                 ? "-"
                                 : fmt::format("{}.{:02} s", score.virtual_ns / ms / 1000,
                                               score.virtual_ns / ms % 1000 / 10);
    return fmt::format(score_columns, or_dash(figures.id), figures.name, figures.tier,
                       fmt::format("{}/{}", figures.found, figures.campaigns), seeds, detector,
                       or_dash(figures.history), time,
                       figures.minimal ? text_of(*figures.minimal) : "-");
}

void members(StoredMembers& json, MinimalSize& size) {
    json.required("brokers", size.brokers);
    json.required("faults", size.faults);
    json.required("messages", size.messages);
    json.required("events", size.events);
    json.required("virtual_ns", size.virtual_ns);
}

void members(StoredMembers& json, SwarmScore& swarm) {
    json.required("campaigns", swarm.campaigns);
    json.required("found", swarm.found);
    json.required("budget", swarm.budget);
}

void members(StoredMembers& json, AcceptedScore& one) {
    json.required("id", one.id);
    json.required("tier", one.tier);
    json.required("scenario", one.scenario);
    json.required("campaigns", one.campaigns);
    json.required("found", one.found);
    json.required("budget", one.budget);
    json.required("median", one.median);
    json.required("p95", one.p95);
    for (auto [key, text] : {std::pair{"detector", &one.detector}, {"history", &one.history}}) {
        Json value = or_null(*text);
        json.required(key, value);
        if (json.is_reading() && value.is_string()) {
            value.get_to(*text);
        }
    }
    json.nested("minimal", one.minimal);
    json.nested("swarm", one.swarm);
}

std::expected<Scoreboard, std::string> parse_scoreboard(const std::string& text) {
    auto file = reports::parse_stored(text);
    if (!file) {
        return std::unexpected(file.error());
    }
    Scoreboard board;
    for (const auto& [name, object] : (*file)["mutants"].items()) {
        auto one = StoredMembers::read<AcceptedScore>(object);
        if (!one) {
            return std::unexpected(name + ":" + one.error());
        }
        one->name = name;
        board.emplace(name, *one);
    }
    return board;
}

std::string to_json(const Scoreboard& board) {
    std::string text = "{\"v\": 1, \"mutants\": {";
    std::string_view separator = "\n";
    for (const auto& [name, one] : board) {
        text += fmt::format("{}{}: {}", separator, Json(name).dump(),
                            reports::json_text(StoredMembers::write(one)));
        separator = ",\n";
    }
    return text + "\n}}\n";
}

std::string list_line(const PatchFile& patch, const std::string& scenario, bool built) {
    return mutant_line(patch, {{"title", patch.title},
                               {"story", patch.story},
                               {"source", patch.source},
                               {"needs", patch.needs},
                               {"trigger", patch.trigger},
                               {"detectors", patch.detectors},
                               {"target", patch.target},
                               {"scenario", scenario},
                               {"budget", patch.seeds_max()},
                               {"built", built}});
}

std::string score_json(const MutantScore& score, const AcceptedScore* accepted) {
    constexpr std::int64_t ms = 1'000'000;
    const AcceptedScore& figures = score.figures;
    bool const known = accepted != nullptr && accepted->scenario == figures.scenario;
    Json json = {{"scenario", figures.scenario}, {"detected", score.is_found()}};
    json["campaigns"] = {
        {"run", figures.campaigns}, {"found", figures.found}, {"seeds", score.seeds}};
    json["budget"] = figures.budget;
    json["seeds_to_detection"] = {
        {"median", figures.median}, {"p95", figures.p95}, {"max", score.slowest}};
    json["detector"] = {{"first", or_null(figures.detector)},
                        {"expected", score.patch.detectors},
                        {"previous", known ? or_null(accepted->detector) : Json(nullptr)},
                        {"changed", known && accepted->detector != figures.detector},
                        {"later_than_expected", score.is_later_than_expected()}};
    json["history_finding"] = or_null(figures.history);
    json["virtual_ns"] = score.virtual_ns;
    json["wall_ms"] = score.wall_ns / ms;
    json["minimal"] = figures.minimal ? StoredMembers::write(*figures.minimal) : Json(nullptr);
    json["runs"] = score.runs;
    json["void"] = score.voided;
    json["unproven"] = score.is_unproven();
    Json alarms = Json::array();
    for (const FalseAlarm& alarm : score.false_alarms) {
        alarms.push_back({{"seed", fmt::format("{:#x}", alarm.seed)},
                          {"verdict", alarm.verdict},
                          {"violated", alarm.violated}});
    }
    json["false_alarms"] = alarms;
    json["repro"] = or_null(score.repro);
    return mutant_line(score.patch, json);
}

std::string unmeasured_json(const PatchFile& patch, std::string_view state, std::string_view why) {
    return mutant_line(patch, {{"detected", nullptr}, {"state", state}, {"why", why}});
}

std::string to_json(const MutantsSummary& summary) {
    Json json;
    json["tiers"] = Json::object();
    for (const auto& [tier, count] : summary.tiers) {
        json["tiers"][tier] = {{"found", count.found}, {"of", count.of}};
    }
    json["false_alarms"] = summary.false_alarms;
    json["detectors_changed"] = summary.detectors_changed;
    json.update(summary.unmeasured);
    json["unproven"] = summary.unproven;
    json["differences"] = summary.differences;
    json["seed"] = fmt::format("{:#x}", summary.seed);
    json["exit_code"] = summary.code;
    return reports::typed_line("summary", json);
}

std::optional<MinimalSize> parse_shrunk(const std::string& output) {
    std::istringstream lines{output};
    for (std::string line; std::getline(lines, line);) {
        Json const json = Json::parse(line, nullptr, false);
        if (json.is_object() && json.value("type", "") == "shrunk" &&
            json.value("finished", false)) {
            return StoredMembers::read<MinimalSize>(json).value();
        }
    }
    return std::nullopt;
}

}  // namespace brokersim
