// Plays random seeds by the weights of a campaign in this process, and prints them as a run list
// (sim/search/run_list.h) for `mutants run --search` and `./dev yardstick`.
#pragma once

#include "sim/campaign/new_manifest.h"

namespace brokersim {

/// Uses the scenarios that draw faults, and the budget and seed of the options.
void list_search(CampaignOptions options);

}  // namespace brokersim
