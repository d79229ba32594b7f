// Checks the inputs of a campaign in the order in which it needs them.
#include "sim/campaign/prepare.h"

#include "files/write_file.h"
#include "sim/campaign/campaign_folder.h"
#include "sim/campaign/campaign_plan.h"
#include "sim/campaign/kept_scenarios.h"
#include "sim/campaign/known_file.h"
#include "sim/campaign/status.h"
#include "sim/harness/regress.h"
#include "sim/harness/scenario_files.h"
#include "sim/harness/seed_plan.h"
#include "sim/planted/mutant.h"
#include "sim/planted/mutant_build.h"
#include "sim/planted/source_id.h"

#include <fmt/chrono.h>
#include <fmt/core.h>

#include <algorithm>
#include <ctime>
#include <filesystem>

namespace brokersim {
namespace {

namespace files = std::filesystem;

/// A campaign resumes only with the same sources and scenarios.
ExitCode check_resumed(const std::string& folder, const reports::Manifest& manifest) {
    if (manifest.source != source_id().source) {
        say(fmt::format("brokersim: the campaign was begun by source {}; this is {}\n",
                        manifest.source, source_id().source));
        return ExitCode::usage;
    }
    for (const reports::CampaignScenario& one : manifest.scenarios) {
        std::optional<Scenario> const scenario =
            load_scenario(kept_path(folder, manifest, one.path), false);
        if (!scenario) {
            return ExitCode::scenario;
        }
        if (fmt::format("{:016x}", scenario->hash) != one.hash) {
            say(fmt::format("brokersim: {} has changed since the campaign began\n", one.path));
            return ExitCode::usage;
        }
    }
    return ExitCode::ok;
}

/// Overrides the manifest's options with those on the command line.
void take_options(const CampaignCommand& command, reports::Manifest& manifest) {
    std::error_code error;
    if (!command.known.empty()) {
        manifest.known = files::absolute(command.known, error).lexically_normal().string();
    }
    if (!command.previous.empty()) {
        manifest.previous = files::absolute(command.previous, error).lexically_normal().string();
        manifest.only_new = command.only_new;
    }
    manifest.timeout_ns = command.timeout_ns ? command.timeout_ns : manifest.timeout_ns;
    manifest.memory_mib = command.memory_mib ? command.memory_mib : manifest.memory_mib;
}

ExitCode take_known(const std::string& path, PreparedCampaign& campaign) {
    auto known = read_known(path);
    if (!known) {
        return known.error();
    }
    campaign.known = std::move(*known);
    return ExitCode::ok;
}

/// Chooses the shard that --resume continues: the one the user named, or the only one that began.
ExitCode choose_part(const CampaignCommand& command, PreparedCampaign& campaign) {
    reports::Manifest& manifest = campaign.manifest;
    const Shard& asked = command.shard;
    bool const fits = asked.count == manifest.shards;
    if (asked.is_named() && !fits) {
        say(fmt::format("brokersim: {} has {} parts, not {}\n", campaign.folder, manifest.shards,
                        asked.count));
        return ExitCode::usage;
    }
    std::vector<std::uint32_t> const begun = begun_shards(campaign.folder);
    if (asked.is_named() || (begun.size() > 1 && fits)) {
        manifest.shard = asked.index;
    } else if (begun.size() == 1 && begun.front() < manifest.shards) {
        manifest.shard = begun.front();
    } else if (begun.size() > 1) {
        say(fmt::format(
            "brokersim: {} parts have begun in {}: --shard I/{} sets which to continue\n",
            begun.size(), campaign.folder, manifest.shards));
        return ExitCode::usage;
    }
    return ExitCode::ok;
}

/// Starts from the results of earlier attempts. All attempts together get total_ns; 0: no limit.
ExitCode add_before(PreparedCampaign& campaign, std::int64_t total_ns) {
    campaign.spent_ns = time_spent_ns(campaign.folder, campaign.manifest);
    // The smallest time budget: too short to begin a seed, but not 0, which means no limit.
    constexpr std::int64_t no_time = 1;
    campaign.budget_ns = total_ns == 0 ? 0 : std::max(total_ns - campaign.spent_ns, no_time);
    campaign.is_used_up = campaign.budget_ns == no_time;
    campaign.is_begun = true;
    if (!add_results(campaign.folder, campaign.before)) {
        return ExitCode::environment;
    }
    for (const std::string& refused : campaign.before.refused()) {
        say(fmt::format("brokersim: {}\n", refused));
    }
    return campaign.before.refused().empty() ? ExitCode::ok : ExitCode::incomplete;
}

ExitCode prepare_resumed(const CampaignCommand& command, PreparedCampaign& campaign) {
    if (command.out.empty()) {
        say("brokersim: --resume needs --out: the folder of the campaign\n");
        return ExitCode::usage;
    }
    campaign.folder = command.out;
    auto read = read_manifest(campaign.folder);
    if (!read) {
        return read.error();
    }
    campaign.manifest = std::move(*read);
    if (command.seed.value_or(campaign.manifest.campaign_seed) != campaign.manifest.campaign_seed ||
        command.seeds.value_or(campaign.manifest.seeds) != campaign.manifest.seeds) {
        say("brokersim: --seed and --seeds are ignored: a campaign goes on with its own\n");
    }
    take_options(command, campaign.manifest);
    std::string const known =
        command.known.empty() ? known_path_of(campaign.manifest) : command.known;
    if (ExitCode const taken = take_known(known, campaign); taken != ExitCode::ok) {
        return taken;
    }
    if (ExitCode const chosen = choose_part(command, campaign); chosen != ExitCode::ok) {
        return chosen;
    }
    if (ExitCode const same = check_resumed(campaign.folder, campaign.manifest);
        same != ExitCode::ok) {
        return same;
    }
    if (campaign.manifest.seeds == 0 && campaign.manifest.budget_ns == 0 && !command.budget_ns) {
        say("brokersim: this campaign is limited by time: --budget sets how long to continue\n");
        return ExitCode::usage;
    }
    if (ExitCode const added = add_before(campaign, campaign.manifest.budget_ns);
        added != ExitCode::ok) {
        return added;
    }
    if (command.budget_ns) {
        campaign.budget_ns = *command.budget_ns;
        campaign.is_used_up = false;
    }
    return ExitCode::ok;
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

/// Starts or restarts a shard in a folder that already has a manifest. The shard adopts that
/// manifest's planted bugs, because the list depends on what the manifest's writer had built.
ExitCode join(const CampaignCommand& command, PreparedCampaign& campaign) {
    auto theirs = read_manifest(campaign.folder);
    if (!theirs) {
        return theirs.error();
    }
    if (std::string const other = difference(campaign.manifest, *theirs); !other.empty()) {
        say(fmt::format("brokersim: {} already holds a campaign with another {}\n", campaign.folder,
                        other));
        return ExitCode::usage;
    }
    theirs->shard = campaign.manifest.shard;
    theirs->known = campaign.manifest.known;
    theirs->previous = campaign.manifest.previous;
    theirs->only_new = campaign.manifest.only_new;
    theirs->timeout_ns = campaign.manifest.timeout_ns;
    theirs->memory_mib = campaign.manifest.memory_mib;
    theirs->is_guided = campaign.manifest.is_guided;
    theirs->since = campaign.manifest.since;
    campaign.manifest = std::move(*theirs);
    std::vector<std::string> mutants;
    for (const reports::CampaignScenario& one : campaign.manifest.scenarios) {
        if (!one.mutant.empty()) {
            mutants.push_back(one.mutant);
        }
    }
    if (!command.dry_run) {
        build_mutants(mutants);
    }
    for (const std::string& name : mutants) {
        if (current_mutant(name).empty() && !(command.dry_run && can_build_mutants())) {
            say(fmt::format("brokersim: the campaign in {} plants {}, which is not built here; {}",
                            campaign.folder, name, how_to_build_mutants()));
            return ExitCode::unsupported;
        }
    }
    return add_before(campaign, command.budget_ns.value_or(0));
}

ExitCode refuse_begun(const std::string& folder) {
    say(fmt::format("brokersim: {} already holds a campaign: use --resume to continue it\n",
                    folder));
    return ExitCode::usage;
}

std::string default_folder(std::uint64_t campaign_seed) {
    return fmt::format("runs/{:%Y%m%d-%H%M%S}-{:06x}", fmt::gmtime(std::time(nullptr)),
                       campaign_seed & 0xffffffU);
}

ExitCode prepare_new(const CampaignCommand& command, PreparedCampaign& campaign) {
    if (command.shard.count > 1 && !command.seed) {
        say(fmt::format("brokersim: this is part {} of {} ({}): all parts need the same --seed\n",
                        command.shard.index + 1, command.shard.count, command.shard.rule));
        return ExitCode::usage;
    }
    bool const is_begun =
        !command.out.empty() && files::exists(files::path{command.out} / "manifest.json");
    if (is_begun && command.shard.count == 1) {
        return refuse_begun(command.out);
    }
    if (ExitCode const made = make_manifest(command, campaign.manifest); made != ExitCode::ok) {
        return made;
    }
    campaign.manifest.shard = command.shard.index;
    campaign.manifest.shards = command.shard.count;
    campaign.manifest.note = command.shard.note;
    campaign.manifest.began = fmt::format("{:%Y-%m-%dT%H:%M:%SZ}", fmt::gmtime(std::time(nullptr)));
    take_options(command, campaign.manifest);
    campaign.manifest.budget_ns = command.budget_ns.value_or(0);
    campaign.budget_ns = campaign.manifest.budget_ns;
    campaign.folder =
        command.out.empty() ? default_folder(campaign.manifest.campaign_seed) : command.out;
    if (auto const usable = check_folder(campaign.folder); !usable) {
        say(fmt::format("brokersim: cannot write {}: {}\n", campaign.folder, usable.error()));
        return ExitCode::environment;
    }
    return is_begun ? join(command, campaign) : ExitCode::ok;
}

}  // namespace

ExitCode prepare_campaign(const CampaignCommand& command, PreparedCampaign& campaign) {
    if (command.resume) {
        return prepare_resumed(command, campaign);
    }
    if (ExitCode const taken = take_known(command.known, campaign); taken != ExitCode::ok) {
        return taken;
    }
    if (command.shard.index == 0 && !are_pins_readable(RegressCommand{}.folder)) {
        return ExitCode::scenario;
    }
    return prepare_new(command, campaign);
}

ExitCode begin_folder(const CampaignCommand& command, PreparedCampaign& campaign) {
    const std::string& folder = campaign.folder;
    std::error_code error;
    files::create_directories(folder, error);
    if (auto const kept = keep_scenarios(folder, campaign.manifest); !kept) {
        say(fmt::format("brokersim: cannot write {}: {}\n", folder, kept.error()));
        return ExitCode::environment;
    }
    auto const created = create_manifest(folder, campaign.manifest);
    if (!created) {
        say(fmt::format("brokersim: cannot write {}: {}\n", folder, created.error()));
        return ExitCode::environment;
    }
    if (!*created) {
        return campaign.manifest.shards == 1 ? refuse_begun(folder) : join(command, campaign);
    }
    if (command.out.empty()) {
        files::remove("runs/latest", error);
        files::create_directory_symlink(files::path{folder}.filename(), "runs/latest", error);
    }
    return ExitCode::ok;
}

void keep_options(const CampaignCommand& command, const std::string& folder) {
    if (command.known.empty() && command.previous.empty() && !command.timeout_ns &&
        !command.memory_mib) {
        return;
    }
    if (auto manifest = read_manifest(folder)) {
        take_options(command, *manifest);
        // The error is ignored: a full disk ends the campaign at its first result anyway.
        (void)write_file(folder + "/manifest.json", reports::to_json(*manifest));
    }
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
    say(manifest.is_guided ? "a guided search gets half of the time, and later nine tenths\n" : "");
    say(fmt::format(
        "{} scenarios, {}{}\n", manifest.scenarios.size(),
        chunks ? fmt::format("{} chunks of at most {} seeds", *chunks, reports::seeds_per_chunk)
               : std::string{"as many seeds as the time allows"},
        done > 0 ? fmt::format("; {} chunks are done", done) : ""));
}

}  // namespace brokersim
