// `brokersim campaign`, `merge` and `status`.
#pragma once

#include "sim/campaign/progress.h"
#include "sim/campaign/shard.h"
#include "sim/process/exit_code.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace brokersim {

struct CampaignCommand {
    std::vector<std::string> scenarios;  // empty: every scenario of the library
    std::optional<std::int64_t> budget_ns;
    std::optional<std::uint64_t> seeds;
    std::optional<std::uint64_t> seed;  // the campaign seed, from which all seeds derive
    std::uint32_t jobs = 0;             // worker processes; 0: as many as the machine fits
    std::string out;  // empty: a folder in runs/, named by UTC time and campaign seed
    bool resume = false;
    Shard shard;
    std::uint64_t failures_max = 0;  // stop after this many failing seeds; 0: never
    std::optional<std::int64_t> timeout_ns;
    std::optional<std::uint64_t> memory_mib;
    bool canaries = true;
    bool all_canaries = false;  // builds all planted bugs that the scenarios ask for
    std::string known;
    std::string ci;
    std::vector<std::string> tags;  // only scenarios with all these tags, plus canaries
    bool dry_run = false;           // only prints the plan
    ProgressStyle progress = ProgressStyle::lines;
    std::string search;               // "random" or "guided"; empty: see prepare_search()
    std::vector<std::string> corpus;  // files, or folders of earlier campaigns
    std::string since;                // a commit
    std::string previous;             // a campaign's folder or summary.json
    bool only_new = false;
    std::optional<std::int64_t> findings_budget_ns;  // for bundles, and as much for shrinking
};
ExitCode campaign_command(const CampaignCommand& command);

/// Prints status.json of a running or finished campaign, from any machine that can read the folder.
ExitCode status_command(const std::string& folder, bool json);

}  // namespace brokersim
