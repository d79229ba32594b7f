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
#include <ranges>
#include <set>
#include <tuple>

namespace brokersim::reports {
namespace {

/// The sum of each scenario's chunks. Those of a guided search have a sum of their own.
std::vector<ChunkResult> parts_of(const Merge& merge) {
    std::map<std::tuple<std::string, std::string, bool>, ChunkResult> parts;
    for (const auto& [number, chunk] : merge.chunks()) {
        ChunkResult none{chunk.scenario, chunk.scenario_hash, chunk.mutant, number};
        parts
            .try_emplace({chunk.scenario_hash, chunk.scenario, chunk.is_searched()},
                         std::move(none))
            .first->second.add(chunk);
    }
    return {std::from_range, parts | std::views::values | std::views::as_rvalue};
}

/// A scenario that takes no part in the weighted draw gets no more seeds in a longer campaign, so
/// all that it shows counts as certain. So do the probes of results that have not counted them.
void add_probes(const std::vector<ChunkResult>& parts, Summary& summary) {
    std::set<std::uint32_t> certain;
    for (const ChunkResult& part : parts) {
        bool const is_drawn = std::ranges::any_of(summary.manifest.scenarios, [&](const auto& one) {
            return one.drawn && one.name == part.scenario;
        });
        if (!is_drawn || std::ranges::contains(part.probe_seeds, 0U)) {
            certain.insert_range(part.probes);
        } else if (!part.is_searched()) {
            ProbeShares& shares = summary.probe_shares[part.scenario];
            shares.runs += part.seeds;
            for (auto const [probe, seeds] : std::views::zip(part.probes, part.probe_seeds)) {
                if (probe < broker::probe_count) {
                    shares.reached[std::string{broker::probe_names[probe]}] += seeds;
                }
            }
        }
    }
    const ChunkResult& total = summary.total;
    summary.probe_discovery.certain = certain.size();
    for (auto const [probe, seeds] : std::views::zip(total.probes, total.probe_seeds)) {
        if (!certain.contains(probe)) {
            summary.probe_discovery.sightings.push_back(seeds);
        }
    }
    for (std::uint32_t probe = 0; probe < broker::probe_count; ++probe) {
        if (!std::ranges::contains(total.probes, probe) && summary.manifest.plays_broker()) {
            summary.probes_missed.emplace_back(broker::probe_names[probe]);
        }
    }
}

void add_never_reached(const std::vector<ChunkResult>& parts, Summary& summary) {
    for (const CampaignScenario& one : summary.manifest.scenarios) {
        std::uint64_t seeds = 0;
        std::set<std::uint32_t> reached;
        for (const ChunkResult& part : parts) {
            if (part.scenario_hash == one.hash) {
                seeds += part.is_searched() ? 0 : part.seeds;
                reached.insert_range(part.sometimes);
            }
        }
        for (std::uint32_t i = 0; seeds >= one.sometimes_after && i < one.sometimes.size(); ++i) {
            if (!reached.contains(i)) {
                summary.never_reached.push_back(
                    fmt::format("{} in {} seeds of {}", one.sometimes[i], seeds, one.name));
            }
        }
    }
}

void add_chunks(const Merge& merge, Summary& summary) {
    summary.chunks = merge.chunks().size();
    std::vector<ChunkResult> must_pass;
    for (ChunkResult& part : parts_of(merge)) {
        summary.cpu_ns += part.cpu_ns > 0 ? part.cpu_ns : part.wall_ns;
        (part.is_canary(summary.manifest) ? summary.canaries : must_pass)
            .push_back(std::move(part));
    }
    for (const ChunkResult& part : must_pass) {
        summary.total.add(part);
        summary.scenarios[part.scenario].add(part);
        if (!part.is_searched()) {
            summary.sampled.add(part);
            for (const ShareSums& share : part.shares) {
                if (std::string const breach = share.breach(); !breach.empty()) {
                    summary.broken_shares.push_back(part.scenario + ": " + breach);
                }
            }
            if (part.excused > 0) {
                summary.excused.insert(part.scenario);
            }
        }
    }
    add_probes(must_pass, summary);
    add_never_reached(must_pass, summary);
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
        std::uint64_t const seeds =
            one.scenario.empty() ? summary.sampled.seeds : seeds_judged(merge, one.scenario);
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
    RunCounts runs;
    for (const auto& [name, counts] : summary.scenarios) {
        runs[name] = counts.seeds;
    }
    Triage sorted = triage(merge, runs, summary.stamp(), background);
    summary.bugs = std::move(sorted.bugs);
    add_absent(merge, sorted.not_seen, summary);
    summary.planted = std::move(sorted.planted);
    for (const SummaryBug& bug : summary.bugs) {
        summary.bug_discovery.sightings.push_back(bug.runs);
    }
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

std::vector<std::string> Summary::signatures_of(const ChunkResult& canary) const {
    std::vector<std::string> signatures;
    for (const SummaryFinding& finding : planted) {
        if (finding.example().mutant == canary.mutant) {
            signatures.push_back(finding.signature);
        }
    }
    return signatures;
}

bool Summary::has_seeds_of(const CampaignScenario& scenario) const {
    return scenarios.contains(scenario.name) ||
           std::ranges::count(canaries, scenario.name, &ChunkResult::scenario) > 0;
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

std::vector<std::string> Summary::gaps_in_proof() const {
    std::vector<std::string> gaps = weak_faults;
    if (prove_too_little(sampled.voided + sampled.inconclusive, sampled.seeds)) {
        gaps.push_back(fmt::format("{} of {} seeds were void, {} inconclusive", total.voided,
                                   total.seeds, total.inconclusive));
    }
    gaps.append_range(broken_shares);
    for (const std::string& never : never_reached) {
        gaps.push_back("never reached: " + never);
    }
    for (const std::string& scenario : excused) {
        gaps.push_back(scenario + " names a property in `holds` that its settings excuse");
    }
    if (never_searched) {
        gaps.emplace_back("no swarm ran, so the campaign did not search for new bugs");
    }
    return gaps;
}

std::vector<Problem> problems_of(const Summary& summary) {
    using enum Problem::Kind;
    std::vector<Problem> problems;
    for (const ChunkResult& canary : summary.canaries) {
        if (canary.expected == 0) {
            problems.emplace_back(failure, "canary " + canary.scenario,
                                  fmt::format("found in 0 of {} seeds", canary.seeds));
        }
    }
    for (const PinResult& pin : summary.bad_pins) {
        problems.emplace_back(pin.outcome == PinResult::Outcome::stale     ? unproven
                              : pin.outcome == PinResult::Outcome::differs ? nondeterminism
                                                                           : failure,
                              "pin " + pin.path, pin.text, pin.path);
    }
    for (const std::string& difference : summary.differences) {
        problems.emplace_back(nondeterminism, "determinism", "NOT DETERMINISTIC: " + difference);
    }
    for (const Hole& hole : summary.holes) {
        problems.emplace_back(incomplete, "completeness",
                              fmt::format("missing: chunks {}..{} of shard {}/{}", hole.first,
                                          hole.last, hole.shard + 1, summary.manifest.shards));
    }
    for (const std::string& refused : summary.refused) {
        problems.emplace_back(incomplete, "completeness", "refused: " + refused);
    }
    for (const std::string& stopped : summary.stopped) {
        problems.emplace_back(incomplete, "completeness", stopped);
    }
    if (summary.nothing_ran) {
        problems.emplace_back(nothing_ran, "completeness",
                              summary.chunks == 0 ? "nothing ran" : "only canaries ran");
    }
    if (std::vector<std::string> const gaps = summary.gaps_in_proof(); !gaps.empty()) {
        problems.emplace_back(unproven, "proof", fmt::to_string(fmt::join(gaps, "; ")));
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
                              : summary.total.seeds == 0;
    summary.never_searched = !summary.nothing_ran && missed_all_swarms(summary);
    summary.untested = untested_of(merge.code());
    add_bugs(merge, background, summary);
    for (const auto& [kind, sums] : summary.sampled.faults) {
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

}  // namespace brokersim::reports
