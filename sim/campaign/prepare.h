// Prepares a campaign: reads and checks all inputs, then creates the folder, before the first seed.
#pragma once

#include "reports/results/known.h"
#include "reports/results/merge.h"
#include "reports/results/results.h"
#include "sim/campaign/campaign_command.h"
#include "sim/process/exit_code.h"

#include <cstdint>
#include <string>
#include <vector>

namespace brokersim {

struct PreparedCampaign {
    std::string folder;
    reports::Manifest manifest;
    std::vector<reports::KnownFinding> known;
    reports::Merge before;       // results of earlier attempts
    std::int64_t spent_ns = 0;   // the time they took
    std::int64_t budget_ns = 0;  // for this attempt; 0: no time limit
    bool is_used_up = false;     // they took all the time: only reports are to be written
    bool is_begun = false;       // the folder has a manifest
};

/// Reads everything that the campaign will need, and writes nothing, so that a dry run ends as the
/// campaign would begin. Prints the reason if the result is not ok.
ExitCode prepare_campaign(const CampaignCommand& command, PreparedCampaign& campaign);

/// Writes the manifest of a new campaign, with its scenarios as they are now. If another part was
/// faster, this one joins it. Prints the reason if the result is not ok.
ExitCode begin_folder(const CampaignCommand& command, PreparedCampaign& campaign);

/// Lets later attempts at a resumed campaign repeat the options of this one.
void keep_options(const CampaignCommand& command, const std::string& folder);

/// Prints what a campaign would run, a line per scenario.
void show_plan(const PreparedCampaign& campaign);

}  // namespace brokersim
