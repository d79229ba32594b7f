// Campaign page: the results of a campaign for people, as HTML, as Markdown, and for a console.
#pragma once

#include "reports/results/summary.h"

#include <string>

namespace brokersim::reports {

/// link_base: the path from the page to the campaign's folder, which has the bundles; it is empty
/// or ends with a slash.
std::string campaign_page(const Summary& summary, const std::string& link_base = "");

/// For the summary of a CI job: at most 900 KB, and its end is left out if it is longer.
std::string summary_markdown(const Summary& summary);

/// The closing console output: the short sections of the page, a block per bug with commands to
/// copy, and the verdict last. folder: of the campaign.
std::string closing_text(const Summary& summary, std::string_view folder);

}  // namespace brokersim::reports
