// Prepares a campaign: reads and checks all inputs, then creates the folder, before the first seed.
#pragma once

#include "reports/results/triage.h"
#include "sim/campaign/guided_search.h"
#include "sim/campaign/new_manifest.h"

#include <cstdint>
#include <optional>
#include <string>

namespace brokersim {

struct PreparedCampaign {
    std::string folder;
    reports::Manifest manifest;
    reports::Background background;  // failures that it tolerates do not count for --max-failures
    reports::Merge before;           // results of earlier attempts
    std::int64_t spent_ns = 0;       // the time that earlier attempts took
    /// For this attempt; nothing: no time limit. 0: only the reports remain.
    std::optional<std::int64_t> budget_ns;
    std::optional<SearchInputs> search;  // of a guided campaign

    /// With the limits of the manifest.
    [[nodiscard]] RunnerOptions runner(const CampaignOptions& options) const {
        return RunnerOptions{options.runner.jobs, manifest.timeout_ns, manifest.memory_mib,
                             options.runner.progress}
            .limited();
    }
};

/// Reads and checks all inputs before it writes anything, so that a dry run fails exactly when the
/// campaign would. Then it writes the manifest of a new campaign and copies its scenarios, or
/// adopts the manifest of a shard that was first.
PreparedCampaign prepare_campaign(const CampaignOptions& options);

/// Prints what a campaign would run, a line per scenario.
void show_plan(const PreparedCampaign& campaign);

}  // namespace brokersim
