// Finds the scenarios of a campaign and describes them.
#include "sim/campaign/new_manifest.h"

#include "broker_core/base/hash.h"
#include "scenarios/src/format/library.h"
#include "sim/campaign/pins.h"
#include "sim/campaign/seed_plan.h"
#include "sim/planted/mutant.h"
#include "sim/planted/mutant_build.h"
#include "sim/planted/source_id.h"
#include "sim/selection/scenarios.h"
#include "sim/systems/system.h"

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <algorithm>
#include <ctime>
#include <filesystem>
#include <ranges>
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
void add_scenarios(const Selection& selection, std::vector<reports::CampaignScenario>& list) {
    for_each_selected(selection, [&](const LoadedScenario& loaded) {
        for (const Regression& regression : loaded.scenario.regressions) {
            if (!regression.repro.empty()) {
                require_pins({regression.repro});
            }
        }
        if (!std::ranges::contains(list, loaded.path, &reports::CampaignScenario::path)) {
            list.push_back(describe(loaded.scenario, loaded.path, loaded.is_named));
        }
    });
}

bool plants(const reports::CampaignScenario& one) {
    return !one.mutant.empty();
}
/// Builds the planted bugs of all scenarios if `all` is set; else one, unless one is built already.
/// Removes the scenarios whose bug is not built, and returns their number. A dry run builds
/// nothing, and keeps the scenarios whose bug would be built.
std::uint64_t keep_built(std::vector<reports::CampaignScenario>& scenarios, bool all,
                         const CampaignOptions& options) {
    std::vector<std::string> wanted;
    bool has_current = false;
    for (const reports::CampaignScenario& one : scenarios | std::views::filter(plants)) {
        wanted.push_back(one.mutant);
        // Shard 0 counts a built bug only if it runs that bug's chunk itself, because the other
        // shards may have built different bugs.
        bool const counts = options.shard.index > 0 || one.first_chunk % options.shard.count == 0;
        has_current = has_current || (counts && !current_mutant(one.mutant).empty());
    }
    // One planted bug, if found, shows that the checks work; building all takes minutes.
    wanted.resize(std::min<std::size_t>(wanted.size(), all ? SIZE_MAX : has_current ? 0 : 1));
    if (!options.dry_run) {
        build_mutants(wanted);
    }
    std::size_t const skipped = std::erase_if(scenarios, [&](const reports::CampaignScenario& one) {
        bool const would_be_built =
            options.dry_run && can_build_mutants() && std::ranges::contains(wanted, one.mutant);
        return plants(one) && !would_be_built && current_mutant(one.mutant).empty();
    });
    if (skipped > 0) {
        say("{} scenarios skipped: their planted bugs are not built; {}", skipped,
            how_to_build_mutants());
    }
    return skipped;
}

}  // namespace

reports::Manifest new_manifest(const CampaignOptions& options) {
    const SourceId& id = source_id();
    std::error_code error;
    reports::Manifest manifest{
        .campaign_seed =
            options.seed.value_or(broker::mix64(static_cast<std::uint64_t>(std::time(nullptr)) ^
                                                (static_cast<std::uint64_t>(getpid()) << 32U))),
        .seeds = options.seeds.value_or(0),
        .shard = options.shard.index,
        .shards = options.shard.count,
        .source = id.source,
        .commit = id.commit,
        .dirty = id.dirty,
        .build = id.build,
        .canaries = !options.no_canaries,
        .budget_ns = options.budget_ns.value_or(0),
        .note = options.shard.note,
        .directory = files::current_path(error).string(),
        .pins = find_pins(usual_pins),
        .began = fmt::format("{:%Y-%m-%dT%H:%M:%SZ}", fmt::gmtime(std::time(nullptr)))};
    std::vector<reports::CampaignScenario>& scenarios = manifest.scenarios;
    add_scenarios(options.selection, scenarios);
    bool builds_all = !options.selection.names.empty();
    if (options.no_canaries) {
        std::erase_if(scenarios, plants);
        if (scenarios.empty()) {
            fail_with(ExitCode::nothing_ran,
                      "every scenario plants a bug, and --no-canaries leaves those out");
        }
    } else if (std::string const canaries = library_folder() + "/canaries";
               std::ranges::none_of(scenarios, plants) && manifest.plays_broker() &&
               files::is_directory(canaries)) {
        builds_all = false;
        add_scenarios({{canaries}}, scenarios);
    }
    // Planted bugs run first: if one is not found, the results of the other scenarios prove
    // nothing.
    std::ranges::stable_partition(scenarios, plants);
    deal_opening_seeds(manifest);
    // Every machine numbers the chunks alike, whichever bugs it has built.
    std::uint64_t next_chunk = 0;
    for (reports::CampaignScenario& one : scenarios) {
        one.first_chunk = std::exchange(next_chunk, next_chunk + opening_chunks(one));
    }
    manifest.not_built = keep_built(scenarios, builds_all || options.all_canaries, options);
    if (scenarios.empty()) {
        fail_with(ExitCode::nothing_ran, "no scenarios to run");
    }
    // If no scenario draws faults, the scenarios that expect no violation share the remaining
    // budget.
    bool const has_drawn = std::ranges::any_of(scenarios, &reports::CampaignScenario::drawn);
    bool const only_canaries =
        std::ranges::all_of(scenarios, &reports::CampaignScenario::is_canary);
    for (reports::CampaignScenario& one : scenarios) {
        if (!has_drawn) {
            one.drawn = only_canaries ? !plants(one) : !one.is_canary();
            one.weight = std::max<std::uint64_t>(one.weight, 1);
        }
        one.chunks_reserved = chunks_to_reserve(one);
    }
    return manifest;
}

}  // namespace brokersim
