// Selects a campaign's scenarios, and the planted bugs that show that its checks can fail.
#pragma once

#include "reports/results/results.h"
#include "sim/campaign/campaign_command.h"
#include "sim/process/exit_code.h"

namespace brokersim {

/// Fills in the manifest of a new campaign, except its shard. Builds the planted bugs that it
/// needs, unless the command is a dry run. Prints the reason if the result is not ok.
ExitCode make_manifest(const CampaignCommand& command, reports::Manifest& manifest);

}  // namespace brokersim
