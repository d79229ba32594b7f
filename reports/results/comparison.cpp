// The statistics of a comparison. Each scenario has its own rate, since campaigns mix them
// differently.
#include "reports/results/comparison.h"

#include "files/json_text.h"

#include <fmt/core.h>
#include <nlohmann/json.hpp>

#include <cmath>

namespace brokersim::reports {
namespace {

double ratio(std::uint64_t part, std::uint64_t whole) {
    return whole == 0 ? 0 : static_cast<double>(part) / static_cast<double>(whole);
}

using Json = nlohmann::ordered_json;

CampaignStamp read_stamp(const Json& json) {
    return {json.at("commit").get<std::string>(), json.at("began").get<std::string>()};
}

BugRecord read_record(const Json& json) {
    BugRecord record;
    json.at("bug").get_to(record.marks.name);
    json.at("symptoms").get_to(record.marks.symptoms);
    json.at("consequences").get_to(record.marks.consequences);
    json.at("title").get_to(record.title);
    record.first_seen = read_stamp(json.at("first_seen"));
    if (json.contains("not_seen_in")) {
        record.not_seen_in = read_stamp(json.at("not_seen_in"));
    }
    for (const auto& [scenario, rate] : json.at("scenarios").items()) {
        record.rates[scenario] = {rate.at("failed").get<std::uint64_t>(),
                                  rate.at("seeds").get<std::uint64_t>(),
                                  rate.value("seeds_since", std::uint64_t{0})};
    }
    return record;
}

PreviousCampaign read_campaign(const Json& json) {
    PreviousCampaign previous;
    previous.stamp = read_stamp(json);
    previous.identity =
        json.at("campaign_seed").get<std::string>() + " " + json.at("source").get<std::string>();
    for (const auto& [name, counts] : json.at("scenarios").items()) {
        counts.at("seeds").get_to(previous.runs[name]);
    }
    for (const char* const list : {"bugs", "known_bugs", "absent_bugs"}) {
        for (const Json& bug : json.at(list)) {
            if (!bug.value("probably_fixed", false)) {
                previous.bugs.push_back(read_record(bug));
            }
        }
    }
    for (const auto& [name, shares] : json.at("probe_seeds").items()) {
        shares.at("seeds").get_to(previous.probes[name].runs);
        shares.at("reached").get_to(previous.probes[name].reached);
    }
    if (json.contains("search")) {
        previous.never_entered.emplace();
        for (const Json& function : json.at("search").at("unreached")) {
            if (!function.at("entered").get<bool>()) {
                previous.never_entered->insert(function.at("file").get<std::string>() + " " +
                                               function.at("function").get<std::string>());
            }
        }
    }
    return previous;
}

}  // namespace

double chance_of_coincidence(const BugRates& rates) {
    double chance = 1;
    for (const auto& [scenario, rate] : rates) {
        if (rate.runs > 0) {
            chance *= std::pow(ratio(rate.runs, rate.runs + rate.other_runs),
                               static_cast<double>(rate.failed));
        }
    }
    return chance;
}

double failures_expected(const BugRates& rates) {
    double failures = 0;
    for (const auto& [scenario, rate] : rates) {
        failures += static_cast<double>(rate.failed) * ratio(rate.other_runs, rate.runs);
    }
    return failures;
}

std::vector<LessReached> less_reached(const ProbesByScenario& before, const ProbesByScenario& now) {
    struct Sums {
        std::uint64_t runs = 0;
        double expected = 0;
        double variance = 0;  // of expected - runs, if both counts are Poisson
    };
    std::map<std::string, Sums> by_probe;
    for (const auto& [scenario, earlier] : before) {
        auto const later = now.find(scenario);
        if (later == now.end()) {
            continue;
        }
        double const scale = ratio(later->second.runs, earlier.runs);
        for (const auto& [probe, runs] : earlier.reached) {
            Sums& sums = by_probe[probe];
            auto const reached = later->second.reached.find(probe);
            sums.runs += reached == later->second.reached.end() ? 0 : reached->second;
            sums.expected += static_cast<double>(runs) * scale;
            sums.variance += static_cast<double>(runs) * scale * (1 + scale);
        }
    }
    // Four standard deviations, because a campaign has more than a hundred probes.
    constexpr double deviations = 4;
    std::vector<LessReached> less;
    for (const auto& [probe, sums] : by_probe) {
        double const missing = sums.expected - static_cast<double>(sums.runs);
        if (missing > sums.expected / 2 && missing > deviations * std::sqrt(sums.variance)) {
            less.push_back({probe, sums.runs, sums.expected});
        }
    }
    return less;
}

std::expected<PreviousCampaign, std::string> parse_previous_campaign(
    std::string_view summary_json) {
    auto const json = parse_json(summary_json);
    if (!json) {
        return std::unexpected(in_words(json.error(), summary_json));
    }
    if (json->contains("campaign_seed") && json->contains("findings") && !json->contains("began")) {
        return std::unexpected(
            std::string{"an older brokersim wrote it; `merge` of its folder writes it anew"});
    }
    try {
        return read_campaign(*json);
    } catch (const Json::exception&) {
        return std::unexpected(std::string{"it is not the summary.json of a campaign"});
    }
}

std::string identity_of(const Manifest& manifest) {
    return fmt::format("{:#x} {}", manifest.campaign_seed, manifest.source);
}

}  // namespace brokersim::reports
