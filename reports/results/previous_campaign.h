// Reads the summary.json of an earlier campaign, as far as a comparison needs it.
#pragma once

#include "reports/results/comparison.h"
#include "reports/results/manifest.h"

#include <expected>
#include <string>
#include <string_view>

namespace brokersim::reports {

/// The error says what is wrong with the text.
std::expected<PreviousCampaign, std::string> parse_previous_campaign(std::string_view summary_json);

/// PreviousCampaign::identity of the campaign with this manifest.
std::string identity_of(const Manifest& manifest);

}  // namespace brokersim::reports
