// Decides what the results of a campaign mean.
#include "reports/results/summary.h"

#include "broker_core/base/hash.h"
#include "broker_core/base/probes.h"
#include "files/escape.h"
#include "files/installation.h"
#include "files/varied_path.h"
#include "reports/diagnosis/diagnosis.h"
#include "reports/results/swarms.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <set>

namespace brokersim::reports {
namespace {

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
        summary.cpu_ns += chunk.cpu_ns > 0 ? chunk.cpu_ns : chunk.wall_ns;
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
        summary.lost_legally += chunk.lost_legally;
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
        if (chunk.excused > 0) {
            summary.excused.insert(chunk.scenario);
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
        if (!probes.contains(static_cast<std::uint32_t>(probe)) &&
            summary.manifest.plays_broker()) {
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
void add_absent(const Merge& merge, const std::vector<KnownFinding>& absent, Summary& summary) {
    for (const KnownFinding& one : absent) {
        std::string text = one.name() + (one.issue.empty() ? "" : " (" + one.issue + ")");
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

/// A scenario that takes no part in the weighted draw gets no more seeds in a longer campaign, so
/// all that it shows counts as certain.
void add_discovery(const Merge& merge, Summary& summary) {
    std::set<std::string> drawn;
    for (const CampaignScenario& one : summary.manifest.scenarios) {
        if (one.drawn) {
            drawn.insert(one.name);
        }
    }
    std::set<std::string> const canaries = canary_hashes(summary.manifest);
    std::map<std::uint32_t, std::uint64_t> runs;  // by probe
    std::set<std::uint32_t> certain;
    for (const auto& [number, chunk] : merge.chunks()) {
        if (!chunk.mutant.empty() || canaries.contains(chunk.scenario_hash)) {
            continue;
        }
        if (!drawn.contains(chunk.scenario) || chunk.probe_seeds.size() != chunk.probes.size()) {
            certain.insert(chunk.probes.begin(), chunk.probes.end());
            continue;
        }
        ProbeShares* const shares =
            chunk.is_searched() ? nullptr : &summary.probe_shares[chunk.scenario];
        for (std::size_t i = 0; i < chunk.probes.size(); ++i) {
            runs[chunk.probes[i]] += chunk.probe_seeds[i];
            if (shares != nullptr && chunk.probes[i] < broker::probe_count) {
                shares->reached[std::string{broker::probe_names[chunk.probes[i]]}] +=
                    chunk.probe_seeds[i];
            }
        }
        if (shares != nullptr) {
            shares->runs += chunk.seeds;
        }
    }
    summary.probe_discovery.certain = certain.size();
    for (const auto& [probe, count] : runs) {
        if (!certain.contains(probe)) {
            summary.probe_discovery.sightings.push_back(count);
        }
    }
    for (const SummaryBug& bug : summary.bugs) {
        summary.bug_discovery.sightings.push_back(bug.runs);
    }
}

Comparison compare(const PreviousCampaign& previous, const Summary& summary,
                   std::vector<BugRecord> absent) {
    Comparison comparison{.previous = previous.stamp,
                          .absent = std::move(absent),
                          .less_reached = less_reached(previous.probes, summary.probe_shares)};
    for (const UntestedFunction& function : summary.untested.functions) {
        if (previous.never_entered && !function.is_entered &&
            !previous.never_entered->contains(function.file + " " + function.function)) {
            comparison.no_longer_entered.push_back(text_of(function));
        }
    }
    return comparison;
}

void add_bugs(const Merge& merge, const Background& background, Summary& summary) {
    std::map<std::string, std::uint64_t> runs;
    for (const auto& [name, counts] : summary.scenarios) {
        runs[name] = counts.seeds;
    }
    Triage sorted = triage(merge, runs, summary.stamp(), background);
    summary.bugs = std::move(sorted.bugs);
    add_absent(merge, sorted.not_seen, summary);
    add_discovery(merge, summary);
    if (background.previous) {
        summary.comparison = compare(*background.previous, summary, std::move(sorted.absent));
    }
}

}  // namespace

double Discovery::seen_with(double share) const {
    auto seen = static_cast<double>(certain);
    for (std::uint64_t const runs : sightings) {
        seen += 1 - std::pow(1 - share, static_cast<double>(runs));
    }
    return seen;
}

std::uint64_t Discovery::seen_once() const {
    return static_cast<std::uint64_t>(std::ranges::count(sightings, 1U));
}

double Discovery::more_if_doubled() const {
    auto const once = static_cast<double>(seen_once());
    auto const twice = static_cast<double>(std::ranges::count(sightings, 2U));
    double const unseen = once * once / (2 * std::max(twice, 1.0));
    return once == 0 ? 0 : unseen * (1 - std::exp(-once / unseen));
}

std::uint64_t Summary::red_bugs() const {
    return static_cast<std::uint64_t>(std::ranges::count(bugs, false, &SummaryBug::is_tolerated));
}

bool Summary::is_red() const {
    return red_bugs() > 0 || !problems_of(*this).empty();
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
           never_searched || !excused.empty();
}

std::string excused_text(const std::string& scenario) {
    return scenario + " names a property in `holds` that its settings excuse";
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
        for (const std::string& scenario : summary.excused) {
            gaps.push_back(excused_text(scenario));
        }
        if (summary.never_searched) {
            gaps.emplace_back(never_searched_text);
        }
        problems.emplace_back("proof", fmt::to_string(fmt::join(gaps, "; ")));
    }
    return problems;
}

Summary summarise(const Merge& merge, const Manifest& manifest, const Background& background,
                  std::vector<Hole> holes) {
    Summary summary;
    summary.manifest = manifest;
    summary.today = background.today;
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
        }
    }
    summary.untested = untested_of(merge.code());
    add_bugs(merge, background, summary);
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
    summary.torn = merge.torn();
    summary.duplicates = merge.duplicates();
    return summary;
}

std::string replay_command(const Manifest& manifest, const SeedResult& seed) {
    std::string path = seed.scenario;
    for (const CampaignScenario& one : manifest.scenarios) {
        if (one.hash == seed.scenario_hash && one.name == seed.scenario) {
            path = one.path;
        }
    }
    return fmt::format("{} replay {} --seed {:#x}", program_call(),
                       shell_quoted(varied_path(path, seed.variation)), seed.seed);
}

std::string repro_command(const Manifest& manifest, const SeedResult& seed) {
    // Make the command switch to the campaign's commit, since the user may have another one checked
    // out. Skip that if the campaign had local changes: then no commit reproduces the run.
    std::string const sources =
        manifest.commit.empty() || manifest.dirty || program_call() != call_in_checkout
            ? ""
            : "git switch --detach " + manifest.commit + " && ";
    return sources + replay_command(manifest, seed);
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
