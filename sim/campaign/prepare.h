// Prepares a campaign: reads and checks all inputs, then creates the folder, before the first seed.
#pragma once

#include "reports/results/known.h"
#include "reports/results/merge.h"
#include "reports/results/results.h"
#include "sim/campaign/campaign_command.h"
#include "sim/campaign/guided_search.h"
#include "sim/process/exit_code.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace brokersim {

struct PreparedCampaign {
    std::string folder;
    reports::Manifest manifest;
    std::vector<reports::KnownFinding> known;
    reports::Merge before;       // results of earlier attempts
    std::int64_t spent_ns = 0;   // the time that earlier attempts took
    std::int64_t budget_ns = 0;  // for this attempt; 0: no time limit
    bool is_used_up = false;     // earlier attempts used the whole budget; only the reports remain
    bool is_begun = false;       // the folder has a manifest
    std::optional<SearchInputs> search;  // of a guided campaign
};

/// Reads and checks all inputs of the campaign, and writes nothing, so that a dry run fails exactly
/// when the campaign would. Prints the reason if the result is not ok.
ExitCode prepare_campaign(const CampaignCommand& command, PreparedCampaign& campaign);

/// Writes the manifest of a new campaign, and copies its scenarios. If another shard has written
/// the manifest first, this shard adopts it. Prints the reason if the result is not ok.
ExitCode begin_folder(const CampaignCommand& command, PreparedCampaign& campaign);

/// Saves this command's options in the manifest of a resumed campaign, for later attempts.
void keep_options(const CampaignCommand& command, const std::string& folder);

/// Prints what a campaign would run, a line per scenario.
void show_plan(const PreparedCampaign& campaign);

}  // namespace brokersim
