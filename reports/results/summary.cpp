// Decides what the results of a campaign mean.
#include "reports/results/summary.h"

#include "broker_core/base/hash.h"
#include "broker_core/base/probes.h"
#include "files/escape.h"
#include "files/installation.h"
#include "files/varied_path.h"
#include "reports/diagnosis/diagnosis.h"
#include "reports/results/bugs.h"
#include "reports/results/groups.h"
#include "reports/results/swarms.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace brokersim::reports {
namespace {

SummaryFinding judged(SignatureRow row, const std::vector<KnownFinding>& known,
                      std::string_view today) {
    SummaryFinding finding;
    const KnownFinding* at = nullptr;  // the matching known finding that expires last
    for (const KnownFinding& one : known) {
        if (one.signature == row.signature && (at == nullptr || one.until > at->until)) {
            at = &one;
        }
    }
    if (at != nullptr) {
        finding.state =
            at->has_expired(today) ? SummaryFinding::State::expired : SummaryFinding::State::known;
        finding.note = fmt::format("{} until {} {}", at->issue, at->until, at->note);
    }
    finding.group = group_of(row.signature);
    finding.row = std::move(row);
    return finding;
}

/// Sets SummaryFinding::bug. Known findings are not clustered, so that they cannot hide a new one.
void name_bugs(const Merge& merge, std::vector<SummaryFinding>& findings) {
    std::set<std::string_view> red;
    for (const SummaryFinding& finding : findings) {
        if (finding.state != SummaryFinding::State::known) {
            red.insert(finding.row.signature);
        }
    }
    std::vector<SeedResult> const seeds = merge.seeds();
    std::vector<const SeedResult*> failures;
    for (const SeedResult& seed : seeds) {
        if (is_finding(seed) && red.contains(seed.signature)) {
            failures.push_back(&seed);
        }
    }
    std::map<std::string, std::string> const bugs = bugs_of(failures);
    for (SummaryFinding& finding : findings) {
        finding.bug =
            red.contains(finding.row.signature) ? bugs.at(finding.row.symptom) : finding.group;
    }
}

/// Reorders the findings so that those of one bug are adjacent and known ones come last.
void put_bugs_together(std::vector<SummaryFinding>& findings) {
    std::map<std::string, std::size_t> places;  // each bug's rank, by its first finding
    auto const place_of = [&](const SummaryFinding& finding) {
        return finding.state == SummaryFinding::State::known
                   ? findings.size()
                   : places.emplace(finding.bug, places.size()).first->second;
    };
    std::vector<std::pair<std::size_t, std::size_t>> order;  // (rank of the bug, old index)
    for (std::size_t i = 0; i < findings.size(); ++i) {
        order.emplace_back(place_of(findings[i]), i);
    }
    std::sort(order.begin(), order.end());
    std::vector<SummaryFinding> ordered;
    for (std::size_t i = 0; i < order.size(); ++i) {
        SummaryFinding& next = findings[order[i].second];
        next.is_repeated = next.state != SummaryFinding::State::known && i > 0 &&
                           order[i - 1].first == order[i].first;
        ordered.push_back(std::move(next));
    }
    findings = std::move(ordered);
}

/// The sums of one scenario of the campaign.
struct ScenarioSums {
    std::uint64_t seeds = 0;
    std::set<std::uint32_t> sometimes;
};

void add_chunks(const Merge& merge, Summary& summary) {
    std::map<std::pair<std::string, std::string>, Canary> canaries;  // by hash and name
    std::set<std::uint32_t> probes;
    std::set<std::string> const must_not_pass = canary_hashes(summary.manifest);
    std::map<std::string, ScenarioSums> by_scenario;
    for (const auto& [number, chunk] : merge.chunks()) {
        ++summary.chunks;
        if (!chunk.mutant.empty() || must_not_pass.contains(chunk.scenario_hash)) {
            Canary& canary = canaries[{chunk.scenario_hash, chunk.scenario}];
            canary.scenario = chunk.scenario;
            canary.mutant = chunk.mutant;
            canary.seeds += chunk.seeds;
            canary.found += chunk.expected;
            continue;
        }
        summary.seeds += chunk.seeds;
        summary.events += chunk.events;
        summary.virtual_ns += chunk.virtual_ns;
        summary.wall_ns += chunk.wall_ns;
        summary.acked += chunk.acked;
        summary.passed += chunk.passed;
        summary.failed += chunk.failed;
        summary.scenarios[chunk.scenario].seeds += chunk.seeds;
        summary.scenarios[chunk.scenario].failed += chunk.failed;
        summary.scenarios[chunk.scenario].listed += chunk.listed;
        summary.voided += chunk.voided;
        summary.inconclusive += chunk.inconclusive;
        probes.insert(chunk.probes.begin(), chunk.probes.end());
        add_checks(summary.checks, chunk.checks);
        ScenarioSums& sums = by_scenario[chunk.scenario_hash];
        sums.sometimes.insert(chunk.sometimes.begin(), chunk.sometimes.end());
        if (chunk.is_searched()) {
            summary.searched.runs += chunk.seeds;
            summary.searched.passed += chunk.passed;
            summary.searched.unproven += chunk.voided + chunk.inconclusive;
            continue;
        }
        sums.seeds += chunk.seeds;
        summary.asked += chunk.asked;
        summary.never_sent += chunk.never_sent;
        for (const auto& [kind, of_kind] : chunk.faults) {
            summary.faults[kind].add(of_kind);
        }
    }
    for (auto& [key, canary] : canaries) {
        summary.canaries.push_back(std::move(canary));
    }
    for (std::size_t probe = 0; probe < broker::probe_count; ++probe) {
        if (!probes.contains(static_cast<std::uint32_t>(probe))) {
            summary.probes_missed.emplace_back(broker::probe_names[probe]);
        }
    }
    for (const CampaignScenario& one : summary.manifest.scenarios) {
        const ScenarioSums& sums = by_scenario[one.hash];
        for (std::uint32_t i = 0; sums.seeds >= one.sometimes_after && i < one.sometimes.size();
             ++i) {
            if (!sums.sometimes.contains(i)) {
                summary.never_reached.push_back(
                    fmt::format("{} in {} seeds of {}", one.sometimes[i], sums.seeds, one.name));
            }
        }
    }
}

/// Whether the campaign has swarms, and none of them had a seed.
bool missed_all_swarms(const Summary& summary) {
    std::vector<bool> const is_swarm = swarms_of(summary.manifest);
    for (std::size_t i = 0; i < is_swarm.size(); ++i) {
        if (is_swarm[i] && summary.has_seeds_of(summary.manifest.scenarios[i])) {
            return false;
        }
    }
    return std::ranges::count(is_swarm, true) > 0;
}

/// Counts the seeds of a scenario, or of all variants of its matrix, that could have shown a
/// finding.
std::uint64_t seeds_judged(const Merge& merge, const std::string& scenario) {
    std::uint64_t seeds = 0;
    for (const auto& [number, chunk] : merge.chunks()) {
        bool const its = chunk.scenario == scenario || chunk.scenario.starts_with(scenario + "@");
        seeds +=
            its && chunk.mutant.empty() && !chunk.is_searched() ? chunk.passed + chunk.failed : 0;
    }
    return seeds;
}

/// Sorts the known findings that did not occur into looks_fixed and not_seen.
void add_absent(const Merge& merge, const std::vector<KnownFinding>& known, Summary& summary) {
    for (const KnownFinding& one : known) {
        bool const seen = std::any_of(
            summary.findings.begin(), summary.findings.end(),
            [&](const SummaryFinding& finding) { return finding.row.signature == one.signature; });
        if (seen) {
            continue;
        }
        std::string text = one.signature + " (" + one.issue + ")";
        std::uint64_t const seeds = one.scenario.empty() ? summary.seeds - summary.searched.runs
                                                         : seeds_judged(merge, one.scenario);
        bool const may_be_elsewhere = one.scenario.empty() && !summary.sampled_all();
        if (seeds >= seeds_for_fixed && !may_be_elsewhere) {
            summary.looks_fixed.push_back(std::move(text));
            summary.fixed_in_any = summary.fixed_in_any || one.scenario.empty();
            continue;
        }
        if (!one.scenario.empty()) {
            text += fmt::format(", of which {} ran {}", one.scenario, seeds);
        } else if (may_be_elsewhere) {
            text += ", perhaps of a scenario that did not run";
        }
        summary.not_seen.push_back(std::move(text));
    }
}

}  // namespace

std::uint64_t Summary::red() const {
    std::set<std::string_view> signatures;
    for (const SummaryFinding& finding : findings) {
        if (finding.state != SummaryFinding::State::known) {
            signatures.insert(finding.row.signature);
        }
    }
    return signatures.size();
}

std::uint64_t Summary::bugs() const {
    return static_cast<std::uint64_t>(
        std::count_if(findings.begin(), findings.end(), [](const SummaryFinding& finding) {
            return finding.state != SummaryFinding::State::known && !finding.is_repeated;
        }));
}

bool Summary::canaries_found() const {
    return std::all_of(canaries.begin(), canaries.end(),
                       [](const Canary& canary) { return canary.is_found(); });
}

bool Summary::has_planted_bugs() const {
    return std::any_of(canaries.begin(), canaries.end(),
                       [](const Canary& canary) { return !canary.mutant.empty(); });
}

bool Summary::has_seeds_of(const CampaignScenario& scenario) const {
    return scenarios.contains(scenario.name) ||
           std::ranges::count(canaries, scenario.name, &Canary::scenario) > 0;
}

std::vector<std::string> Summary::without_seeds() const {
    std::vector<std::string> names;
    for (const CampaignScenario& scenario : manifest.scenarios) {
        if (!has_seeds_of(scenario)) {
            names.push_back(scenario.name);
        }
    }
    return names;
}

bool Summary::sampled_all() const {
    return std::ranges::all_of(manifest.scenarios, [this](const CampaignScenario& scenario) {
        return scenario.is_canary() || has_seeds_of(scenario);
    });
}

bool Summary::has_too_many_unproven() const {
    return prove_too_little(voided + inconclusive - searched.unproven, seeds - searched.runs);
}

bool Summary::proves_too_little() const {
    return has_too_many_unproven() || !weak_faults.empty() || !never_reached.empty() ||
           never_searched;
}

std::string Problem::line() const {
    return name + ": " + text;
}

std::vector<Problem> problems_of(const Summary& summary) {
    std::vector<Problem> problems;
    for (const Canary& canary : summary.canaries) {
        if (!canary.is_found()) {
            problems.emplace_back(
                "canary " + canary.scenario,
                fmt::format("found in {} of {} seeds", canary.found, canary.seeds));
        }
    }
    for (const PinResult& pin : summary.bad_pins) {
        problems.emplace_back("pin " + pin.path, pin.text, pin.path);
    }
    for (const std::string& difference : summary.differences) {
        problems.emplace_back("determinism", difference);
    }
    for (const Hole& hole : summary.holes) {
        problems.emplace_back("completeness", "missing: " + hole_text(summary.manifest, hole));
    }
    for (const std::string& refused : summary.refused) {
        problems.emplace_back("completeness", "refused: " + refused);
    }
    for (const std::string& stopped : summary.stopped) {
        problems.emplace_back("completeness", stopped);
    }
    if (summary.nothing_ran) {
        problems.emplace_back("completeness",
                              summary.chunks == 0 ? "nothing ran" : "only canaries ran");
    }
    if (summary.proves_too_little()) {
        std::vector<std::string> gaps = summary.weak_faults;
        if (summary.has_too_many_unproven()) {
            gaps.push_back(fmt::format("{} of {} seeds were void, {} inconclusive", summary.voided,
                                       summary.seeds, summary.inconclusive));
        }
        for (const std::string& never : summary.never_reached) {
            gaps.push_back("never reached: " + never);
        }
        if (summary.never_searched) {
            gaps.emplace_back(never_searched_text);
        }
        problems.emplace_back("proof", fmt::to_string(fmt::join(gaps, "; ")));
    }
    return problems;
}

Summary summarise(const Merge& merge, const Manifest& manifest,
                  const std::vector<KnownFinding>& known, std::string_view today,
                  std::vector<Hole> holes) {
    Summary summary;
    summary.manifest = manifest;
    add_chunks(merge, summary);
    summary.nothing_ran = std::ranges::all_of(manifest.scenarios, &CampaignScenario::is_canary)
                              ? summary.chunks == 0
                              : summary.seeds == 0;
    summary.never_searched = !summary.nothing_ran && missed_all_swarms(summary);
    for (SignatureRow& row : merge.signatures()) {
        if (row.planted) {
            for (Canary& canary : summary.canaries) {
                if (canary.mutant == row.shortest.front().mutant) {
                    canary.signatures.push_back(row.signature);
                }
            }
            summary.planted.push_back(std::move(row));
        } else {
            summary.findings.push_back(judged(std::move(row), known, today));
        }
    }
    std::stable_sort(summary.findings.begin(), summary.findings.end(),
                     [](const SummaryFinding& a, const SummaryFinding& b) {
                         bool const a_known = a.state == SummaryFinding::State::known;
                         bool const b_known = b.state == SummaryFinding::State::known;
                         return !a_known && b_known;
                     });
    name_bugs(merge, summary.findings);
    put_bugs_together(summary.findings);
    add_absent(merge, known, summary);
    for (const auto& [kind, sums] : summary.faults) {
        if (std::string weak = weakness_of(kind, sums); !weak.empty()) {
            summary.weak_faults.push_back(std::move(weak));
        }
    }
    for (const auto& [number, recheck] : merge.rechecks()) {
        ++summary.rechecked;
        if (!recheck.equal) {
            summary.differences.push_back(recheck.detail);
        }
    }
    summary.differences.insert(summary.differences.end(), merge.conflicts().begin(),
                               merge.conflicts().end());
    summary.holes = std::move(holes);
    summary.troubles = merge.troubles();
    for (const auto& [path, pin] : merge.pins()) {
        if (pin.outcome != PinResult::Outcome::ok) {
            summary.bad_pins.push_back(pin);
        }
    }
    summary.refused = merge.refused();
    for (const ChunkResult* const chunk : merge.chunks_without_finding()) {
        ++summary.findings_lost;
        summary.refused.push_back(fmt::format(
            "chunk {} of {}: it counts {} failed seeds, and not every one has its line: a finding "
            "is lost, if its bundle is not in findings/",
            chunk->chunk, chunk->scenario, chunk->failed));
    }
    summary.untested = untested_of(merge.code());
    summary.torn = merge.torn();
    summary.duplicates = merge.duplicates();
    return summary;
}

std::string_view name_of(SummaryFinding::State state) {
    switch (state) {
        case SummaryFinding::State::fresh:
            return "new";
        case SummaryFinding::State::known:
            return "known";
        case SummaryFinding::State::expired:
            return "known, past its date";
    }
    return "";
}

std::string repro_command(const Manifest& manifest, const SeedResult& seed) {
    std::string path = seed.scenario;
    for (const CampaignScenario& one : manifest.scenarios) {
        if (one.hash == seed.scenario_hash && one.name == seed.scenario) {
            path = one.path;
        }
    }
    // Make the command switch to the campaign's commit, since the user may have another one checked
    // out. Skip that if the campaign had local changes: then no commit reproduces the run.
    std::string const sources =
        manifest.commit.empty() || manifest.dirty || program_call() != call_in_checkout
            ? ""
            : "git switch --detach " + manifest.commit + " && ";
    return fmt::format("{}{} replay {} --seed {:#x}", sources, program_call(),
                       shell_quoted(varied_path(path, seed.variation)), seed.seed);
}

std::string bundles_root(const SeedResult& seed) {
    if (!seed.variation.empty()) {  // several runs may have the same seed
        return fmt::format("findings/varied-{:08x}",
                           static_cast<std::uint32_t>(broker::hash_text(seed.variation)));
    }
    return seed.listed ? fmt::format("findings/listed-{}-{:08x}", seed.scenario_hash,
                                     static_cast<std::uint32_t>(broker::hash_text(seed.scenario)))
                       : "findings";
}

std::string bundle_path(const SeedResult& seed) {
    return fmt::format("{}/{}/{:016x}", bundles_root(seed), signature_folder(seed.signature),
                       seed.seed);
}

std::string hole_text(const Manifest& manifest, const Hole& hole) {
    return fmt::format("chunks {}..{} of shard {}/{}", hole.first, hole.last, hole.shard + 1,
                       manifest.shards);
}

}  // namespace brokersim::reports
