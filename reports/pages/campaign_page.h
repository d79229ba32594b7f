// Campaign page: the results of a campaign on one HTML page, made from its summary.
#pragma once

#include "reports/results/summary.h"

#include <string>

namespace brokersim::reports {

/// link_base: the path from the page to the campaign's folder, which has the bundles; it is empty
/// or ends with a slash.
std::string campaign_page(const Summary& summary, const std::string& link_base = "");

}  // namespace brokersim::reports
