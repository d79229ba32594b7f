// Selects a campaign's scenarios, and the planted bugs that show that its checks can fail.
#pragma once

#include "reports/results/manifest.h"
#include "sim/campaign/shard.h"
#include "sim/runner/runner.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace brokersim {

/// The options of `campaign`.
struct CampaignOptions {
    Selection selection;  // its tags do not apply to canaries that the campaign adds
    RunnerOptions runner;
    std::optional<std::int64_t> budget_ns;
    std::optional<std::uint64_t> seeds;
    std::optional<std::uint64_t> seed;  // the campaign seed, from which all seeds derive
    std::string out;  // empty: a folder in runs/, named by UTC time and campaign seed
    bool resume = false;
    Shard shard;
    std::uint64_t failures_max = 0;  // stop after this many failing seeds; 0: never
    bool no_canaries = false;
    bool all_canaries = false;  // builds all planted bugs that the scenarios ask for
    std::string known;
    std::string ci;
    bool dry_run = false;             // only prints the plan
    std::string search;               // "random" or "guided"; empty: by the other options
    std::vector<std::string> corpus;  // files, or folders of earlier campaigns
    std::string since;                // a commit
    std::string previous;             // a campaign's folder or summary.json
    bool only_new = false;
    std::optional<std::int64_t> findings_budget_ns;  // for bundles, and as much for shrinking
};

/// The manifest of a new campaign, without the options that --resume may change. Builds the planted
/// bugs that it needs, unless this is a dry run.
reports::Manifest new_manifest(const CampaignOptions& options);

}  // namespace brokersim
