// Renders a summary as JSON.
#include "reports/results/summary.h"

#include <fmt/core.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <cmath>

namespace brokersim::reports {
namespace {

using Json = nlohmann::ordered_json;

Json row_json(const Summary& summary, const SignatureRow& row) {
    Json shortest = Json::array();
    for (const SeedResult& seed : row.shortest) {
        shortest.push_back({{"scenario", seed.scenario},
                            {"seed", fmt::format("{:#x}", seed.seed)},
                            {"events", seed.events},
                            {"summary", seed.summary},
                            {"bundle", bundle_path(seed)},
                            {"repro", repro_command(summary.manifest, seed)}});
        if (!seed.variation.empty()) {
            shortest.back()["variation"] = seed.variation;
        }
    }
    return {{"signature", row.signature}, {"seeds", row.seeds}, {"shortest", shortest}};
}

Json finding_json(const Summary& summary, const SummaryFinding& finding) {
    Json one = row_json(summary, finding.row);
    one["state"] = std::string{name_of(finding.state)};
    one["note"] = finding.note;
    one["group"] = finding.group;
    one["bug"] = finding.bug;
    if (!finding.shrunk.empty()) {
        one["shrunk"] = finding.shrunk;
    }
    return one;
}

/// One entry per signature, since scripts and known findings look findings up by it.
Json findings_json(const Summary& summary) {
    std::vector<SummaryFinding> whole;
    std::vector<SummaryFinding> all;
    for (const SummaryBug& bug : summary.bugs) {
        all.insert(all.end(), bug.findings.begin(), bug.findings.end());
    }
    for (const SummaryFinding& finding : all) {
        auto const same = std::find_if(whole.begin(), whole.end(), [&](const SummaryFinding& one) {
            return one.row.signature == finding.row.signature;
        });
        if (same == whole.end()) {
            whole.push_back(finding);
            continue;
        }
        same->row.seeds += finding.row.seeds;
        if (finding.row.shortest.front().events < same->row.shortest.front().events) {
            same->shrunk = finding.shrunk;
        }
        for (const SeedResult& seed : finding.row.shortest) {
            keep_if_short(same->row.shortest, seed);
        }
    }
    Json findings = Json::array();
    for (const SummaryFinding& finding : whole) {
        findings.push_back(finding_json(summary, finding));
    }
    return findings;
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
            json["findings"].back()["symptom"] = finding.row.symptom;
        }
        bugs.push_back(std::move(json));
    }
    return bugs;
}

Json absent_json(const Summary& summary) {
    Json bugs = Json::array();
    for (const BugRecord& absent :
         summary.comparison ? summary.comparison->absent : std::vector<BugRecord>{}) {
        Json json = record_json(absent);
        for (const auto& [scenario, rate] : absent.rates) {
            json["scenarios"][scenario]["seeds_since"] = rate.other_runs;
        }
        json["probably_fixed"] = chance_of_coincidence(absent.rates) < coincidence_max;
        bugs.push_back(std::move(json));
    }
    return bugs;
}

Json previous_json(const Comparison& comparison) {
    Json json = stamp_json(comparison.previous);
    json["commits"] = comparison.commits;
    json["less_reached"] = Json::array();
    for (const LessReached& less : comparison.less_reached) {
        json["less_reached"].push_back({{"probe", less.probe},
                                        {"seeds", less.runs},
                                        {"expected", std::llround(less.expected)}});
    }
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

Json functions_json(const std::vector<UntestedFunction>& functions) {
    Json all = Json::array();
    for (const UntestedFunction& each : functions) {
        all.push_back({{"file", each.file},
                       {"function", each.function},
                       {"entered", each.is_entered},
                       {"lines", each.lines}});
    }
    return all;
}

Json search_json(const Summary& summary) {
    const Untested& untested = summary.untested;
    Json curve = Json::array();
    for (const DiscoveryPoint& point : untested.curve) {
        curve.push_back({{"elapsed_ns", point.elapsed_ns}, {"lines", point.lines}});
    }
    return {{"runs", summary.searched.runs},
            {"lines", untested.lines},
            {"lines_reached", untested.reached},
            {"curve", curve},
            {"unreached", functions_json(untested.functions)},
            {"changed_lines", untested.changed},
            {"changed_unreached", functions_json(untested.changed_functions)}};
}

}  // namespace

std::string summary_json(const Summary& summary) {
    Json planted = Json::array();
    for (const SignatureRow& row : summary.planted) {
        planted.push_back(row_json(summary, row));
    }
    Json canaries = Json::array();
    for (const Canary& canary : summary.canaries) {
        canaries.push_back({{"scenario", canary.scenario},
                            {"mutant", canary.mutant},
                            {"seeds", canary.seeds},
                            {"found", canary.found},
                            {"signatures", canary.signatures}});
    }
    Json holes = Json::array();
    for (const Hole& hole : summary.holes) {
        holes.push_back({{"first", hole.first}, {"last", hole.last}, {"shard", hole.shard + 1}});
    }
    Json troubles = Json::array();
    for (const Trouble& trouble : summary.troubles) {
        troubles.push_back({{"scenario", trouble.scenario},
                            {"seed", fmt::format("{:#x}", trouble.seed)},
                            {"what", trouble.what}});
    }
    Json bad_pins = Json::array();
    for (const PinResult& pin : summary.bad_pins) {
        bad_pins.push_back({{"path", pin.path}, {"text", pin.text}});
    }
    Json problems = Json::array();
    for (const Problem& problem : problems_of(summary)) {
        problems.push_back({{"name", problem.name}, {"text", problem.text}});
    }
    Json faults = Json::object();
    for (const auto& [kind, sums] : summary.faults) {
        faults[kind] = {sums.elements.scheduled, sums.elements.fired, sums.elements.effective,
                        sums.seeds, sums.seeds_effective};
    }
    Json scenarios = Json::object();
    for (const auto& [name, counts] : summary.scenarios) {
        scenarios[name] = {{"seeds", counts.seeds}, {"failed", counts.failed}};
    }
    Json checks = Json::object();
    for (const CheckCount& one : summary.checks) {
        checks[one.id] = one.times;
    }
    Json object = {{"v", 1},
                   {"campaign_seed", fmt::format("{:#x}", summary.manifest.campaign_seed)},
                   {"source", summary.manifest.source},
                   {"commit", summary.manifest.commit},
                   {"began", summary.manifest.began},
                   {"dirty", summary.manifest.dirty},
                   {"note", summary.manifest.note},
                   {"not_built", summary.manifest.not_built},
                   {"seeds", summary.seeds},
                   {"passed", summary.passed},
                   {"failed", summary.failed},
                   {"void", summary.voided},
                   {"inconclusive", summary.inconclusive},
                   {"scenarios", scenarios},
                   {"without_seeds", summary.without_seeds()},
                   {"chunks", summary.chunks},
                   {"events", summary.events},
                   {"virtual_ns", summary.virtual_ns},
                   {"wall_ns", summary.wall_ns},
                   {"cpu_ns", summary.cpu_ns},
                   {"acked", summary.acked},
                   {"asked", summary.asked},
                   {"never_sent", summary.never_sent},
                   {"lost_legally", summary.lost_legally},
                   {"findings", findings_json(summary)},
                   {"bugs", bugs_json(summary, false)},
                   {"known_bugs", bugs_json(summary, true)},
                   {"absent_bugs", absent_json(summary)},
                   {"problems", problems},
                   {"planted", planted},
                   {"canaries", canaries},
                   {"bad_pins", bad_pins},
                   {"looks_fixed", summary.looks_fixed},
                   {"not_seen", summary.not_seen},
                   {"faults", faults},
                   {"weak_faults", summary.weak_faults},
                   {"probes_missed", summary.probes_missed},
                   {"checks", checks},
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
        object["previous"] = previous_json(*summary.comparison);
    }
    object["probe_seeds"] = probe_seeds_json(summary.probe_shares);
    return object.dump(1, ' ', false, Json::error_handler_t::replace) + "\n";
}

}  // namespace brokersim::reports
