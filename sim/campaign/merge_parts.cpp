// Checks that the folders belong to one campaign, and publishes their results together.
#include "sim/campaign/merge_parts.h"

#include "sim/campaign/background.h"
#include "sim/campaign/campaign_folder.h"
#include "sim/campaign/known_file.h"
#include "sim/campaign/seed_plan.h"

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <map>
#include <set>
#include <vector>

namespace brokersim {
namespace {

using reports::CampaignScenario;

/// The scenarios of a manifest, by the number of their first chunk.
using Numbered = std::map<std::uint64_t, CampaignScenario>;

/// Indexes the scenarios by first chunk; also for older manifests, which store no chunk numbers.
Numbered numbered(const reports::Manifest& manifest) {
    SeedPlan const plan{manifest};
    Numbered scenarios;
    for (std::size_t i = 0; i < manifest.scenarios.size(); ++i) {
        CampaignScenario one = manifest.scenarios[i];
        one.first_chunk = plan.first_chunk_of(i);
        scenarios.emplace(plan.first_chunk_of(i), std::move(one));
    }
    return scenarios;
}

/// Compares two scenarios but not their paths, which differ between machines.
bool is_same_scenario(CampaignScenario one, const CampaignScenario& other) {
    one.path = other.path;
    return one == other;
}

/// Whether every scenario of manifest `one` starts at the same chunk in manifest `other`. A
/// scenario may be absent from `other` if its planted bug was not built there and its chunk is
/// unused.
bool has_place_for(const reports::Manifest& one, const reports::Manifest& other) {
    Numbered const theirs = numbered(other);
    SeedPlan const plan{other};
    return std::ranges::all_of(numbered(one), [&](const auto& own) {
        auto const same = theirs.find(own.first);
        return same != theirs.end()
                   ? is_same_scenario(own.second, same->second)
                   : !own.second.mutant.empty() && other.not_built > 0 && !plan.has(own.first);
    });
}

reports::Manifest without_planted_bugs(reports::Manifest manifest) {
    std::erase_if(manifest.scenarios, [](const auto& one) { return !one.mutant.empty(); });
    for (CampaignScenario& one : manifest.scenarios) {
        one.first_chunk = 0;
    }
    return manifest;
}

bool is_same_campaign(const reports::Manifest& one, const reports::Manifest& other) {
    return one.campaign_seed == other.campaign_seed && one.source == other.source &&
           one.shards == other.shards && has_place_for(one, other) && has_place_for(other, one);
}

/// The union of the scenarios of all shards. A planted bug counts as not built if the shard that
/// must run its chunk has not built it, even if other shards have.
class JointPlan {
public:
    void add(const std::string& folder, const reports::Manifest& manifest) {
        std::vector<std::uint32_t> shards = begun_shards(folder);
        shards.push_back(manifest.shard);
        Numbered const own = numbered(manifest);
        all_.insert(own.begin(), own.end());
        for (std::uint32_t const shard : shards) {
            std::set<std::uint64_t>& known = known_to_[shard];
            for (const auto& [first_chunk, one] : own) {
                known.insert(first_chunk);
            }
        }
    }

    /// Replaces the scenarios in `manifest` with those that the merged campaign must have results
    /// for.
    void apply_to(reports::Manifest& manifest) const {
        std::uint64_t const selected = manifest.scenarios.size() + manifest.not_built;
        manifest.scenarios.clear();
        for (const auto& [first_chunk, one] : all_) {
            if (is_due(one, manifest.shards)) {
                manifest.scenarios.push_back(one);
            }
        }
        manifest.not_built =
            selected - std::min<std::uint64_t>(selected, manifest.scenarios.size());
    }

private:
    /// Whether the merged campaign must have results of this scenario. It must if a shard that owns
    /// one of the scenario's chunks lists the scenario in its manifest, or is absent from the
    /// merge.
    [[nodiscard]] bool is_due(const CampaignScenario& one, std::uint32_t shards) const {
        for (std::uint64_t i = 0; i < opening_chunks(one); ++i) {
            auto const known = known_to_.find((one.first_chunk + i) % shards);
            if (known == known_to_.end() || known->second.contains(one.first_chunk)) {
                return true;
            }
        }
        return false;
    }

    Numbered all_;
    // Per shard: the first chunks of the scenarios that its manifest lists.
    std::map<std::uint64_t, std::set<std::uint64_t>> known_to_;
};

void require_same_campaign(const std::string& folder, const reports::Manifest& manifest,
                           const reports::Manifest& other) {
    if (other.campaign_seed == manifest.campaign_seed && other.seeds != manifest.seeds) {
        fail_with(ExitCode::usage, "{} holds a campaign with another --seeds", folder);
    }
    if (is_same_campaign(other, manifest)) {
        return;
    }
    fail_with(ExitCode::usage, "{} {}", folder,
              is_same_campaign(without_planted_bugs(other), without_planted_bugs(manifest))
                  ? "selects other planted bugs, and so has other seeds: give all parts the same "
                    "scenarios, and --no-canaries to all or none"
                  : "belongs to another campaign or to other sources");
}

}  // namespace

MergedParts read_parts(const MergeInputs& inputs) {
    MergedParts parts;
    std::vector<reports::Manifest> distinct;  // one manifest per set of built planted bugs
    JointPlan joint;
    for (const std::string& folder : inputs.folders) {
        reports::Manifest const read = read_manifest(folder);
        for (const reports::Manifest& other : distinct) {
            require_same_campaign(folder, read, other);
        }
        if (std::ranges::none_of(distinct, [&](const reports::Manifest& other) {
                return std::ranges::equal(other.scenarios, read.scenarios, is_same_scenario);
            })) {
            distinct.push_back(read);
        }
        if (read.shard == 0) {
            distinct.front().pins = read.pins;  // the pins may differ between machines
        }
        joint.add(folder, read);
        add_results(folder, parts.results);
    }
    parts.manifest = distinct.front();
    joint.apply_to(parts.manifest);
    parts.options.known_path = inputs.known.empty() ? known_path_of(parts.manifest) : inputs.known;
    if (!inputs.previous.empty()) {
        parts.manifest.previous = inputs.previous;
        parts.manifest.only_new = inputs.only_new;
    }
    parts.options.background = background_of(parts.manifest, read_known(parts.options.known_path));
    parts.options.kept_in = inputs.folders.front();
    parts.options.merged = inputs;
    return parts;
}

ExitCode merge_parts(const MergeInputs& inputs, const std::string& out, const std::string& ci) {
    MergedParts parts = read_parts(inputs);
    std::error_code error;
    if (std::filesystem::exists(out + "/manifest.json", error) &&
        !is_same_campaign(parts.manifest, read_manifest(out))) {
        fail_with(ExitCode::usage, "--out {} holds another campaign", out);
    }
    std::filesystem::create_directories(out, error);
    parts.options.ci = ci;
    return publish(out, parts.results, parts.manifest, parts.options);
}

}  // namespace brokersim
