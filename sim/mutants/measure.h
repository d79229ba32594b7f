// Counts the runs until a planted bug is found, campaign by campaign.
//
// A campaign plays its own sequence of runs with the bug, and stops at the first detection: a run
// that fails with the bug and passes without it. If it fails without it too, the run is a false
// alarm, and counts neither as found nor as missed. A run that crashes, hangs or exhausts the
// memory only with the bug is a detection.
#pragma once

#include "reports/results/results.h"
#include "sim/runner/runner.h"
#include "sim/search/run_list.h"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace brokersim {

struct FalseAlarm {
    std::uint64_t seed = 0;
    std::string verdict;  // verdict of the run without the planted bug
    std::vector<std::string> violated;
};

/// The result of one campaign.
struct CampaignOutcome {
    bool found = false;
    std::uint64_t seeds = 0;  // seeds run; if found, the last one detected the bug
    /// The first run that detected the bug; its verdict is empty if no run did.
    reports::SeedResult first;
    std::uint64_t voided = 0;  // seeds with a void or inconclusive run
    std::int64_t wall_ns = 0;
    std::vector<FalseAlarm> false_alarms;
    std::string trouble;  // a problem of the machine; the campaign does not count
    ListedRun run;        // the last one that was played
};
/// The campaign seed of campaign number `campaign`.
std::uint64_t campaign_seed(std::uint64_t seed, std::uint64_t campaign);

/// Run number `index` of a campaign; nothing: the campaign ends before it.
using RunAt = std::function<std::optional<ListedRun>(std::uint64_t index)>;

struct Measurement {
    SeedRequest planted;  // each run sets its path and its seed
    std::vector<RunAt> campaigns;
    std::vector<CampaignOutcome> outcomes = {};  // by campaign
};

/// Fills in the outcomes. A signal ends the command.
void measure(std::vector<Measurement>& all, const RunnerOptions& options);

}  // namespace brokersim
