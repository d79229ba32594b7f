// Decides whether a campaign searches by feedback, and gathers what that needs.
#pragma once

#include "sim/campaign/prepare.h"

namespace brokersim {

/// Sets the search in the campaign's manifest, and for a guided one its inputs. A resumed campaign
/// goes on as it began, unless --search says otherwise. Prints the reason if the result is not ok.
ExitCode prepare_search(const CampaignCommand& command, PreparedCampaign& campaign);

}  // namespace brokersim
