// Finds the scenarios of a campaign and describes them.
#include "sim/campaign/campaign_plan.h"

#include "broker_core/base/hash.h"
#include "reports/results/merge.h"
#include "scenarios/src/format/library.h"
#include "scenarios/src/format/systems.h"
#include "sim/harness/regress.h"
#include "sim/harness/scenario_files.h"
#include "sim/harness/seed_plan.h"
#include "sim/planted/mutant.h"
#include "sim/planted/mutant_build.h"
#include "sim/planted/source_id.h"

#include <fmt/format.h>

#include <algorithm>
#include <ctime>
#include <filesystem>
#include <unistd.h>
#include <utility>

namespace brokersim {
namespace {

namespace files = std::filesystem;

// Seeds per planted bug. Most bugs are found sooner, and the first seed that shows one ends the
// chunk.
constexpr std::uint64_t canary_seeds_max = 50;
// The fewest seeds to run before a probe that a scenario lists under `sometimes` counts as never
// reached. The scenario's own seed count may be too small for that verdict.
constexpr std::uint64_t sometimes_after_min = 200;

bool draws_anything(const Scenario& scenario) {
    return scenario.faults.swarm || !scenario.faults.random.empty();
}

/// is_named: the user has named this scenario, and not its folder.
reports::CampaignScenario describe(const Scenario& scenario, const std::string& path,
                                   bool is_named) {
    reports::CampaignScenario one;
    one.name = scenario.name;
    one.path = path;
    one.hash = fmt::format("{:016x}", scenario.hash);
    one.mutant = scenario.plant.empty() ? "" : mutant_name(scenario.plant);
    switch (scenario.expect.kind) {
        case ExpectSpec::Kind::holds:
            one.expects = "holds";
            break;
        case ExpectSpec::Kind::violates:
            one.expects = "violates " + scenario.expect.violates;
            break;
        case ExpectSpec::Kind::voids:
            one.expects = "voids";
            break;
    }
    one.seeds_first =
        one.mutant.empty() ? std::max<std::uint64_t>(scenario.run.seed_count, 1) : canary_seeds_max;
    one.listed_seeds = scenario.run.seed_list;
    one.drawn = draws_anything(scenario) && scenario.expect.kind == ExpectSpec::Kind::holds;
    one.system = scenario.system == nullptr ? "" : scenario.system->name;
    one.sometimes = scenario.expect.sometimes;
    one.sometimes_after = std::max(4 * scenario.run.seed_count, sometimes_after_min);
    std::uint64_t const usual = scenario.faults.swarm || scenario.tuning.swarm ? 8 : 1;
    one.weight = is_named && scenario.weight == 0U ? usual : scenario.weight.value_or(usual);
    one.drawn = one.drawn && one.weight > 0;
    return one;
}

/// How many more chunks a scenario needs after its first ones, to reach the seed count of its file
/// or to judge whether its `sometimes` probes are reached.
std::uint64_t chunks_to_reserve(const reports::CampaignScenario& one) {
    if (one.drawn || one.is_canary() || one.weight == 0) {
        return 0;
    }
    std::uint64_t const wanted = one.sometimes.empty() ? one.seeds_first : one.sometimes_after;
    std::uint64_t const missing = wanted - std::min(wanted, wanted_first(one));
    return (missing + reports::seeds_per_chunk - 1) / reports::seeds_per_chunk;
}

/// Adds the scenarios that `name` selects and that have these tags. Prints the reason if the result
/// is not ok.
ExitCode add_scenarios(const std::string& name, const std::vector<std::string>& tags,
                       std::vector<reports::CampaignScenario>& list) {
    FoundScenarios const found = find_scenario(name, library_roots());
    if (found.paths.empty()) {
        say(fmt::format("brokersim: {}\n",
                        found.error.empty() ? name + ": no scenario found" : found.error));
        return ExitCode::scenario;
    }
    for (const std::string& file : found.paths) {
        for (const std::string& path : with_children(file)) {
            std::optional<Scenario> const scenario = load_scenario(path, false);
            if (!scenario) {
                return ExitCode::scenario;
            }
            if (!has_tags(*scenario, tags)) {
                continue;
            }
            for (const Regression& regression : scenario->regressions) {
                if (!regression.repro.empty() && !is_pin_readable(regression.repro)) {
                    return ExitCode::scenario;
                }
            }
            reports::CampaignScenario const one =
                describe(*scenario, path, !files::is_directory(name));
            bool const there = std::any_of(list.begin(), list.end(), [&](const auto& other) {
                return other.path == one.path;
            });
            if (!there) {
                list.push_back(one);
            }
        }
    }
    return ExitCode::ok;
}

bool plants(const reports::CampaignScenario& one) {
    return !one.mutant.empty();
}

/// The planted bugs to build for the campaign: all that its scenarios plant if `all` is set, else
/// one, or none if one is built already.
std::vector<std::string> wanted_mutants(const std::vector<reports::CampaignScenario>& scenarios,
                                        bool all, const Shard& shard) {
    // One planted bug, if found, shows that the checks work; building all takes minutes.
    constexpr std::size_t enough = 1;
    std::vector<std::string> names;
    bool has_current = false;
    for (const reports::CampaignScenario& one : scenarios) {
        if (plants(one)) {
            names.push_back(one.mutant);
            // Shard 0 counts a built bug only if it runs that bug's chunk itself, because the other
            // shards may have built different bugs.
            bool const counts = shard.index > 0 || one.first_chunk % shard.count == 0;
            has_current = has_current || (counts && !current_mutant(one.mutant).empty());
        }
    }
    if (!all) {
        names.resize(has_current ? 0 : std::min(names.size(), enough));
    }
    return names;
}

/// Builds planted bugs, removes the scenarios whose bug is not built from the current sources, and
/// returns how many it removed. A dry run builds nothing, and keeps the scenarios whose bug would
/// be built.
std::uint64_t keep_built(std::vector<reports::CampaignScenario>& scenarios, bool all,
                         const CampaignCommand& command) {
    bool const dry_run = command.dry_run;
    std::vector<std::string> wanted = wanted_mutants(scenarios, all, command.shard);
    if (!dry_run) {
        build_mutants(wanted);
    }
    if (!dry_run || !can_build_mutants()) {
        wanted.clear();
    }
    std::size_t const skipped = std::erase_if(scenarios, [&](const reports::CampaignScenario& one) {
        return plants(one) && current_mutant(one.mutant).empty() &&
               std::find(wanted.begin(), wanted.end(), one.mutant) == wanted.end();
    });
    if (skipped > 0) {
        say(fmt::format("{} scenarios skipped: their planted bugs are not built; {}", skipped,
                        how_to_build_mutants()));
    }
    return skipped;
}

}  // namespace

ExitCode make_manifest(const CampaignCommand& command, reports::Manifest& manifest) {
    std::vector<std::string> names = command.scenarios;
    if (names.empty()) {
        names.push_back(library_folder());
    }
    for (const std::string& name : names) {
        if (ExitCode const added = add_scenarios(name, command.tags, manifest.scenarios);
            added != ExitCode::ok) {
            return added;
        }
    }
    if (manifest.scenarios.empty()) {
        say(fmt::format("brokersim: no selected scenario has the tag {}\n",
                        fmt::join(command.tags, " and ")));
        return ExitCode::nothing_ran;
    }
    bool by_name = !command.scenarios.empty();
    if (!command.canaries) {
        std::erase_if(manifest.scenarios, plants);
        if (manifest.scenarios.empty()) {
            say("brokersim: every scenario plants a bug, and --no-canaries leaves those out\n");
            return ExitCode::nothing_ran;
        }
    } else if (std::none_of(manifest.scenarios.begin(), manifest.scenarios.end(), plants) &&
               manifest.plays_broker() && files::is_directory(library_folder() + "/canaries")) {
        by_name = false;
        if (ExitCode const added =
                add_scenarios(library_folder() + "/canaries", {}, manifest.scenarios);
            added != ExitCode::ok) {
            return added;
        }
    }
    // Planted bugs run first: if one is not found, the results of the other scenarios prove
    // nothing.
    std::stable_partition(manifest.scenarios.begin(), manifest.scenarios.end(), plants);
    manifest.campaign_seed =
        command.seed.value_or(broker::mix64(static_cast<std::uint64_t>(std::time(nullptr)) ^
                                            (static_cast<std::uint64_t>(getpid()) << 32U)));
    manifest.seeds = command.seeds.value_or(0);
    deal_opening_seeds(manifest);
    // Every machine numbers the chunks alike, whichever bugs it has built.
    std::uint64_t next_chunk = 0;
    for (reports::CampaignScenario& one : manifest.scenarios) {
        one.first_chunk = std::exchange(next_chunk, next_chunk + opening_chunks(one));
    }
    manifest.not_built = keep_built(manifest.scenarios, by_name || command.all_canaries, command);
    if (manifest.scenarios.empty()) {
        say("brokersim: no scenarios to run\n");
        return ExitCode::nothing_ran;
    }
    // If no scenario draws faults, the scenarios that expect no violation share the remaining
    // budget.
    if (std::none_of(manifest.scenarios.begin(), manifest.scenarios.end(),
                     [](const auto& one) { return one.drawn; })) {
        bool const only_canaries =
            std::ranges::all_of(manifest.scenarios, &reports::CampaignScenario::is_canary);
        for (reports::CampaignScenario& one : manifest.scenarios) {
            one.drawn = only_canaries ? !plants(one) : !one.is_canary();
            one.weight = std::max<std::uint64_t>(one.weight, 1);
        }
    }
    for (reports::CampaignScenario& one : manifest.scenarios) {
        one.chunks_reserved = chunks_to_reserve(one);
    }
    const SourceId& id = source_id();
    manifest.source = id.source;
    manifest.commit = id.commit;
    manifest.dirty = id.dirty;
    manifest.build = id.build;
    manifest.canaries = command.canaries;
    std::error_code error;
    manifest.directory = files::current_path(error).string();
    manifest.pins = find_pins(RegressCommand{}.folder);
    return ExitCode::ok;
}

}  // namespace brokersim
