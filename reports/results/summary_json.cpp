// Renders a summary as JSON.
#include "reports/results/groups.h"
#include "reports/results/stored_members.h"
#include "reports/results/summary.h"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <cmath>
#include <ranges>

namespace brokersim::reports {
namespace {

using Json = nlohmann::ordered_json;

/// An array with the JSON of each item.
Json array_of(const auto& items, const auto& json_of) {
    Json array = Json::array();
    std::ranges::transform(items, std::back_inserter(array), json_of);
    return array;
}

Json failures_json(const Summary& summary, const SummaryFinding& finding) {
    Json const shortest = array_of(finding.shortest(), [&](const SeedResult& seed) {
        Json json = {
            {"scenario", seed.scenario},   {"seed", seed_text(seed.seed)},
            {"events", seed.events},       {"summary", seed.summary},
            {"bundle", bundle_path(seed)}, {"repro", repro_command(summary.manifest, seed)}};
        if (!seed.variation.empty()) {
            json["variation"] = seed.variation;
        }
        return json;
    });
    return {{"signature", finding.signature},
            {"seeds", finding.failures.size()},
            {"shortest", shortest}};
}

Json finding_json(const Summary& summary, const SummaryFinding& finding) {
    Json one = failures_json(summary, finding);
    one["state"] = std::string{name_of(finding.state)};
    one["note"] = finding.note;
    one["group"] = group_of(finding.signature);
    one["bug"] = finding.bug;
    if (!finding.shrunk.empty()) {
        one["shrunk"] = finding.shrunk;
    }
    return one;
}

/// One entry per signature, since scripts and known findings look findings up by it.
Json findings_json(const Summary& summary) {
    std::vector<SummaryFinding> whole;
    for (const SummaryFinding& finding :
         summary.bugs | std::views::transform(&SummaryBug::findings) | std::views::join) {
        auto const same = std::ranges::find(whole, finding.signature, &SummaryFinding::signature);
        if (same == whole.end()) {
            whole.push_back(finding);
            continue;
        }
        if (finding.example().events < same->example().events) {
            same->shrunk = finding.shrunk;
        }
        same->failures.append_range(finding.failures);
        std::ranges::stable_sort(same->failures, is_shorter);
    }
    return array_of(whole, [&](const SummaryFinding& one) { return finding_json(summary, one); });
}

Json stamp_json(const CampaignStamp& stamp) {
    return {{"commit", stamp.commit}, {"began", stamp.began}};
}

Json record_json(const BugRecord& record) {
    Json json = {{"bug", record.marks.name},
                 {"symptoms", record.marks.symptoms},
                 {"consequences", record.marks.consequences},
                 {"title", record.title},
                 {"first_seen", stamp_json(record.first_seen)},
                 {"scenarios", Json::object()}};
    if (record.not_seen_in) {
        json["not_seen_in"] = stamp_json(*record.not_seen_in);
    }
    for (const auto& [scenario, rate] : record.rates) {
        json["scenarios"][scenario] = {{"seeds", rate.runs}, {"failed", rate.failed}};
    }
    return json;
}

/// Each bug with its findings by signature and first symptom.
Json bugs_json(const Summary& summary, bool are_tolerated) {
    Json bugs = Json::array();
    for (const SummaryBug& bug : summary.bugs) {
        if (bug.is_tolerated() != are_tolerated) {
            continue;
        }
        Json json = record_json(bug.record);
        json["seeds"] = bug.runs;
        json["harmful_seeds"] = bug.harmful_runs;
        json["worst_bundle"] = bug.worst ? bundle_path(*bug.worst) : "";
        json["age"] = name_of(bug.age);
        json["known_entry"] =
            Json::parse(known_entry(bug.record.marks, bug.usual_scenario(), summary.today));
        for (const SummaryFinding& finding : bug.findings) {
            json["findings"].push_back(finding_json(summary, finding));
            json["findings"].back()["symptom"] = finding.symptom;
        }
        bugs.push_back(std::move(json));
    }
    return bugs;
}

Json absent_json(const BugRecord& absent) {
    Json json = record_json(absent);
    for (const auto& [scenario, rate] : absent.rates) {
        json["scenarios"][scenario]["seeds_since"] = rate.other_runs;
    }
    json["probably_fixed"] = chance_of_coincidence(absent.rates) < coincidence_max;
    return json;
}

Json previous_json(const Comparison& comparison) {
    Json json = stamp_json(comparison.previous);
    json["commits"] = comparison.commits;
    json["less_reached"] = array_of(comparison.less_reached, [](const LessReached& less) {
        return Json{
            {"probe", less.probe}, {"seeds", less.runs}, {"expected", std::llround(less.expected)}};
    });
    json["no_longer_entered"] = comparison.no_longer_entered;
    return json;
}

Json probe_seeds_json(const ProbesByScenario& probes) {
    Json json = Json::object();
    for (const auto& [scenario, shares] : probes) {
        json[scenario] = {{"seeds", shares.runs}, {"reached", shares.reached}};
    }
    return json;
}

Json function_json(const UntestedFunction& each) {
    return {{"file", each.file},
            {"function", each.function},
            {"entered", each.is_entered},
            {"lines", each.lines}};
}

Json search_json(const Summary& summary) {
    const Untested& untested = summary.untested;
    Json const curve = array_of(untested.curve, [](const DiscoveryPoint& point) {
        return Json{{"elapsed_ns", point.elapsed_ns}, {"lines", point.lines}};
    });
    return {{"runs", summary.total.seeds - summary.sampled.seeds},
            {"lines", untested.lines},
            {"lines_reached", untested.reached},
            {"curve", curve},
            {"unreached", array_of(untested.functions, function_json)},
            {"changed_lines", untested.changed},
            {"changed_unreached", array_of(untested.changed_functions, function_json)}};
}

}  // namespace

std::string summary_json(const Summary& summary) {
    const ChunkResult& total = summary.total;
    Json const planted = array_of(
        summary.planted, [&](const SummaryFinding& one) { return failures_json(summary, one); });
    Json const canaries = array_of(summary.canaries, [&](const ChunkResult& canary) {
        return Json{{"scenario", canary.scenario},
                    {"mutant", canary.mutant},
                    {"seeds", canary.seeds},
                    {"found", canary.expected},
                    {"signatures", summary.signatures_of(canary)}};
    });
    Json const holes = array_of(summary.holes, [](const Hole& hole) {
        return Json{{"first", hole.first}, {"last", hole.last}, {"shard", hole.shard + 1}};
    });
    Json const troubles = array_of(summary.troubles, [](const Trouble& one) {
        return Json{{"scenario", one.scenario}, {"seed", seed_text(one.seed)}, {"what", one.what}};
    });
    Json const bad_pins = array_of(summary.bad_pins, [](const PinResult& pin) {
        return Json{{"path", pin.path}, {"text", pin.text}};
    });
    Json const problems = array_of(problems_of(summary), [](const Problem& problem) {
        return Json{{"name", problem.name}, {"text", problem.text}};
    });
    Json scenarios = Json::object();
    for (const auto& [name, counts] : summary.scenarios) {
        scenarios[name] = {{"seeds", counts.seeds}, {"failed", counts.failed}};
    }
    Json object = {{"v", 1},
                   {"campaign_seed", seed_text(summary.manifest.campaign_seed)},
                   {"source", summary.manifest.source},
                   {"commit", summary.manifest.commit},
                   {"began", summary.manifest.began},
                   {"dirty", summary.manifest.dirty},
                   {"note", summary.manifest.note},
                   {"not_built", summary.manifest.not_built},
                   {"seeds", total.seeds},
                   {"passed", total.passed},
                   {"failed", total.failed},
                   {"void", total.voided},
                   {"inconclusive", total.inconclusive},
                   {"scenarios", scenarios},
                   {"without_seeds", summary.without_seeds()},
                   {"chunks", summary.chunks},
                   {"events", total.events},
                   {"virtual_ns", total.virtual_ns},
                   {"wall_ns", total.wall_ns},
                   {"cpu_ns", summary.cpu_ns},
                   {"acked", total.acked},
                   {"asked", summary.sampled.asked},
                   {"never_sent", summary.sampled.never_sent},
                   {"lost_legally", total.lost_legally},
                   {"findings", findings_json(summary)},
                   {"bugs", bugs_json(summary, false)},
                   {"known_bugs", bugs_json(summary, true)},
                   {"absent_bugs", Json::array()},
                   {"problems", problems},
                   {"planted", planted},
                   {"canaries", canaries},
                   {"bad_pins", bad_pins},
                   {"looks_fixed", summary.looks_fixed},
                   {"not_seen", summary.not_seen},
                   {"faults", fault_sums_json(summary.sampled.faults)},
                   {"weak_faults", summary.weak_faults},
                   {"probes_missed", summary.probes_missed},
                   {"checks", counts_json(total.checks)},
                   {"never_reached", summary.never_reached},
                   {"rechecked", summary.rechecked},
                   {"differences", summary.differences},
                   {"holes", holes},
                   {"troubles", troubles},
                   {"refused", summary.refused},
                   {"stopped", summary.stopped},
                   {"torn", summary.torn},
                   {"duplicates", summary.duplicates}};
    if (summary.untested.lines > 0) {
        object["search"] = search_json(summary);
    }
    if (summary.comparison) {
        object["absent_bugs"] = array_of(summary.comparison->absent, absent_json);
        object["previous"] = previous_json(*summary.comparison);
    }
    object["probe_seeds"] = probe_seeds_json(summary.probe_shares);
    return json_text(object, 1) + "\n";
}

}  // namespace brokersim::reports
