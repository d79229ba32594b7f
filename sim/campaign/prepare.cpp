// Checks the inputs of a campaign in the order in which it needs them.
#include "sim/campaign/prepare.h"

#include "files/installation.h"
#include "files/write_file.h"
#include "reports/results/hex_text.h"
#include "sim/campaign/background.h"
#include "sim/campaign/campaign_folder.h"
#include "sim/campaign/known_file.h"
#include "sim/campaign/pins.h"
#include "sim/campaign/seed_plan.h"
#include "sim/campaign/shard.h"
#include "sim/campaign/status.h"
#include "sim/coverage/changed_lines.h"
#include "sim/planted/mutant_build.h"
#include "sim/planted/source_id.h"
#include "sim/selection/scenarios.h"

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <algorithm>
#include <ctime>
#include <filesystem>
#include <vector>

namespace brokersim {
namespace {

namespace files = std::filesystem;

/// Overrides the manifest's options with those on the command line.
void take_options(const CampaignOptions& options, reports::Manifest& manifest) {
    std::error_code error;
    if (!options.known.empty()) {
        manifest.known = files::absolute(options.known, error).lexically_normal().string();
    }
    if (!options.previous.empty()) {
        manifest.previous = files::absolute(options.previous, error).lexically_normal().string();
        manifest.only_new = options.only_new;
    }
    manifest.timeout_ns =
        options.runner.timeout_ns ? options.runner.timeout_ns : manifest.timeout_ns;
    manifest.memory_mib =
        options.runner.memory_mib ? options.runner.memory_mib : manifest.memory_mib;
}
/// The shard that --resume continues: the one the user named, or the only one that began.
std::uint32_t resumed_shard(const Shard& asked, const std::string& folder,
                            const reports::Manifest& manifest) {
    bool const fits = asked.count == manifest.shards;
    if (asked.is_named() && !fits) {
        fail_with(ExitCode::usage, "{} has {} parts, not {}", folder, manifest.shards, asked.count);
    }
    std::vector<std::uint32_t> const begun = begun_shards(folder);
    if (asked.is_named() || (begun.size() > 1 && fits)) {
        return asked.index;
    }
    if (begun.size() > 1) {
        fail_with(ExitCode::usage, "{} parts have begun in {}: --shard I/{} sets which to continue",
                  begun.size(), folder, manifest.shards);
    }
    return begun.size() == 1 && begun.front() < manifest.shards ? begun.front() : manifest.shard;
}

/// Starts from the results of earlier attempts. All attempts together get total_ns; 0: no limit.
void add_before(PreparedCampaign& campaign, std::int64_t total_ns) {
    campaign.spent_ns = time_spent_ns(campaign.folder, campaign.manifest);
    if (total_ns > 0) {
        campaign.budget_ns = std::max<std::int64_t>(total_ns - campaign.spent_ns, 0);
    }
    add_results(campaign.folder, campaign.before);
    if (!campaign.before.refused().empty()) {
        fail_with(ExitCode::incomplete, "{}",
                  fmt::join(campaign.before.refused(), "\nbrokersim: "));
    }
}

/// A campaign resumes only with the same sources and scenarios.
PreparedCampaign resume(const CampaignOptions& options) {
    if (options.out.empty()) {
        fail_with(ExitCode::usage, "--resume needs --out: the folder of the campaign");
    }
    PreparedCampaign campaign{options.out, read_manifest(options.out)};
    reports::Manifest& manifest = campaign.manifest;
    if (options.seed.value_or(manifest.campaign_seed) != manifest.campaign_seed ||
        options.seeds.value_or(manifest.seeds) != manifest.seeds) {
        warn("--seed and --seeds are ignored: a campaign goes on with its own");
    }
    take_options(options, manifest);
    manifest.shard = resumed_shard(options.shard, campaign.folder, manifest);
    if (manifest.source != source_id().source) {
        fail_with(ExitCode::usage, "the campaign was begun by source {}; this is {}",
                  manifest.source, source_id().source);
    }
    for (const reports::CampaignScenario& one : manifest.scenarios) {
        if (reports::hash_text(
                require_scenario(kept_path(campaign.folder, manifest, one.path)).hash) !=
            one.hash) {
            fail_with(ExitCode::usage, "{} has changed since the campaign began", one.path);
        }
    }
    if (manifest.seeds == 0 && manifest.budget_ns == 0 && !options.budget_ns) {
        fail_with(ExitCode::usage,
                  "this campaign is limited by time: --budget sets how long to continue");
    }
    add_before(campaign, manifest.budget_ns);
    campaign.budget_ns = options.budget_ns ? options.budget_ns : campaign.budget_ns;
    return campaign;
}

/// Names the first setting in which a joining shard differs from the existing campaign; empty if
/// there is none.
std::string difference(const reports::Manifest& own, const reports::Manifest& theirs) {
    auto const product = [](const reports::Manifest& manifest) {
        std::vector<std::string> hashes;
        for (const reports::CampaignScenario& one : manifest.scenarios) {
            if (one.mutant.empty()) {
                hashes.push_back(one.hash);
            }
        }
        return hashes;
    };
    return own.shards != theirs.shards                 ? "number of parts"
           : own.campaign_seed != theirs.campaign_seed ? "--seed"
           : own.seeds != theirs.seeds                 ? "--seeds"
           : own.source != theirs.source               ? "source"
           : product(own) != product(theirs)           ? "list of scenarios"
                                                       : "";
}
void refuse_unless_sharded(const CampaignOptions& options) {
    if (options.shard.count == 1) {
        fail_with(ExitCode::usage, "{} already holds a campaign: use --resume to continue it",
                  options.out);
    }
}

/// Starts or restarts a shard in a folder that already has a manifest. The shard adopts that
/// manifest's planted bugs, because the list depends on what the manifest's writer had built.
void join(const CampaignOptions& options, PreparedCampaign& campaign) {
    reports::Manifest& manifest = campaign.manifest;
    reports::Manifest const theirs = read_manifest(campaign.folder);
    if (std::string const other = difference(manifest, theirs); !other.empty()) {
        fail_with(ExitCode::usage, "{} already holds a campaign with another {}", campaign.folder,
                  other);
    }
    manifest.scenarios = theirs.scenarios;
    manifest.not_built = theirs.not_built;
    manifest.directory = theirs.directory;
    manifest.pins = theirs.pins;
    manifest.began = theirs.began;
    std::vector<std::string> bugs;
    std::ranges::transform(manifest.scenarios, std::back_inserter(bugs),
                           &reports::CampaignScenario::mutant);
    if (!options.dry_run) {
        build_mutants(bugs);
    }
    for (const std::string& name : bugs) {
        if (!name.empty() && current_mutant(name).empty() &&
            !(options.dry_run && can_build_mutants())) {
            fail_with(ExitCode::unsupported,
                      "the campaign in {} plants {}, which is not built here; {}", campaign.folder,
                      name, how_to_build_mutants());
        }
    }
    add_before(campaign, options.budget_ns.value_or(0));
}

PreparedCampaign begin(const CampaignOptions& options, bool is_begun) {
    const Shard& shard = options.shard;
    if (shard.count > 1 && !options.seed) {
        fail_with(ExitCode::usage, "this is part {} of {} ({}): all parts need the same --seed",
                  shard.index + 1, shard.count, shard.rule);
    }
    if (is_begun) {
        refuse_unless_sharded(options);
    }
    if (shard.index == 0) {
        require_pins(find_pins(usual_pins));
    }
    PreparedCampaign campaign{
        .folder = options.out, .manifest = new_manifest(options), .budget_ns = options.budget_ns};
    take_options(options, campaign.manifest);
    if (options.out.empty()) {
        campaign.folder =
            fmt::format("runs/{:%Y%m%d-%H%M%S}-{:06x}", fmt::gmtime(std::time(nullptr)),
                        campaign.manifest.campaign_seed & 0xffffffU);
    }
    require_written(check_folder(campaign.folder), campaign.folder);
    if (is_begun) {
        join(options, campaign);
    }
    return campaign;
}

/// Why this campaign cannot be guided; empty: it can.
std::string obstacle_to_search(const reports::Manifest& manifest) {
    if (manifest.seeds > 0) {
        return "a guided search ends with its --budget, so it takes no --seeds";
    }
    return std::ranges::none_of(manifest.scenarios, &reports::CampaignScenario::search_weight)
               ? "no scenario must pass, so there is none to search"
               : "";
}
/// Decides whether the campaign is guided, and gathers what that needs. A resumed
/// campaign goes on as it began, unless --search says otherwise.
void prepare_search(const CampaignOptions& options, PreparedCampaign& campaign) {
    reports::Manifest& manifest = campaign.manifest;
    bool const is_asked =
        options.search == "guided" || !options.corpus.empty() || !options.since.empty();
    if (!manifest.plays_broker() && options.since.empty()) {
        // The ready CI files ask a quarter of their shards for a guided search.
        say(is_asked ? "brokersim: only the broker reports its coverage, so the search is random\n"
                     : "");
        return;
    }
    std::string const obstacle = options.search == "random"
                                     ? "--corpus and --since need a guided search"
                                     : obstacle_to_search(manifest);
    if (is_asked && !obstacle.empty()) {
        throw CommandError{ExitCode::usage, obstacle};
    }
    manifest.is_guided = obstacle.empty() && (is_asked || manifest.is_guided);
    manifest.since = options.since.empty() ? manifest.since : options.since;
    if (!manifest.is_guided) {
        return;
    }
    SearchInputs inputs;
    if (!manifest.since.empty()) {
        if (!installed_files().empty() || shared_files().empty()) {
            fail_with(ExitCode::usage,
                      "--since {}: this program is not in a checkout of its sources",
                      manifest.since);
        }
        inputs.changed = value_or_fail(changed_since(manifest.since, shared_files()),
                                       ExitCode::usage, "--since " + manifest.since);
        if (inputs.changed.empty()) {
            warn("no line of broker_core/ has changed since {}", manifest.since);
        }
    }
    std::vector<std::string> corpora = options.corpus;
    if (std::string const own = shard_corpus_path(campaign.folder, manifest); files::exists(own)) {
        corpora.insert(corpora.begin(), own);
    }
    inputs.corpus = gather_corpus(corpora);
    if (options.dry_run) {
        return;
    }
    try {
        inputs.executable = search_executable();
        inputs.map = code_map_of(inputs.executable);
    } catch (const CommandError& error) {
        if (is_asked) {
            throw;
        }
        warn("{}; the search is random instead", error.what());
        manifest.is_guided = false;
        return;
    }
    CodeOfChanges const changes = code_of_changes(inputs.changed, inputs.map, shared_files());
    if (!changes.unmeasured.empty() && !options.since.empty()) {
        manifest.note +=
            fmt::format("{}coverage cannot tell whether runs reach these changes: {}",
                        manifest.note.empty() ? "" : "; ", text_of(changes.unmeasured));
    }
    campaign.search = std::move(inputs);
}

void create_folder(const CampaignOptions& options, PreparedCampaign& campaign) {
    std::error_code error;
    files::create_directories(campaign.folder, error);
    keep_scenarios(campaign.folder, campaign.manifest);
    if (!create_manifest(campaign.folder, campaign.manifest)) {
        refuse_unless_sharded(options);
        join(options, campaign);
    } else if (options.out.empty()) {
        files::remove("runs/latest", error);
        files::create_directory_symlink(files::path{campaign.folder}.filename(), "runs/latest",
                                        error);
    }
}

/// Saves the options of a resumed campaign in its manifest, for later attempts.
void keep_options(const CampaignOptions& options) {
    reports::Manifest manifest = read_manifest(options.out);
    std::string const before = reports::to_json(manifest);
    take_options(options, manifest);
    if (std::string const now = reports::to_json(manifest); now != before) {
        // The error is ignored: a full disk ends the campaign at its first result anyway.
        (void)write_file(options.out + "/manifest.json", now);
    }
}

}  // namespace

PreparedCampaign prepare_campaign(const CampaignOptions& options) {
    if (options.seeds == 0U) {
        fail_with(ExitCode::nothing_ran, "zero seeds: nothing to run");
    }
    if (!options.resume && !options.seeds && !options.budget_ns) {
        fail_with(ExitCode::usage, "a campaign needs an end: --seeds N or --budget 8h");
    }
    // A new campaign reads them before it builds planted bugs, which takes long.
    std::vector<reports::KnownFinding> known;
    if (!options.resume) {
        known = read_known(options.known);
    }
    bool const is_begun =
        !options.out.empty() && files::exists(files::path{options.out} / "manifest.json");
    PreparedCampaign campaign = options.resume ? resume(options) : begin(options, is_begun);
    if (options.resume) {
        known =
            read_known(options.known.empty() ? known_path_of(campaign.manifest) : options.known);
    }
    prepare_search(options, campaign);
    campaign.background = background_of(campaign.manifest, std::move(known));
    if (options.resume && !options.dry_run) {
        keep_options(options);
    } else if (!is_begun && !options.dry_run) {
        create_folder(options, campaign);
    }
    return campaign;
}

void show_plan(const PreparedCampaign& campaign) {
    const reports::Manifest& manifest = campaign.manifest;
    SeedPlan const plan{manifest};
    for (std::size_t i = 0; i < manifest.scenarios.size(); ++i) {
        const reports::CampaignScenario& one = manifest.scenarios[i];
        std::uint64_t const reserved = one.chunks_reserved * reports::seeds_per_chunk;
        std::string const later = one.drawn      ? fmt::format(", then by weight {}", one.weight)
                                  : reserved > 0 ? fmt::format(", then up to {} more", reserved)
                                                 : "";
        print_line(fmt::format("{:<44} {:>3} seeds first{}{}", one.name, plan.opening_seeds(i),
                               later,
                               one.mutant.empty() ? "" : ", or until it finds " + one.mutant));
    }
    std::optional<std::uint64_t> const chunks = plan.chunks_of(0, 1);
    std::size_t const done = campaign.before.chunks().size();
    say(manifest.is_guided ? "the workers report their coverage\n" : "");
    say("{} scenarios, {}{}\n", manifest.scenarios.size(),
        chunks ? fmt::format("{} chunks of at most {} seeds", *chunks, reports::seeds_per_chunk)
               : std::string{"as many seeds as the time allows"},
        done > 0 ? fmt::format("; {} chunks are done", done) : "");
}

}  // namespace brokersim
