// Gathers what the reports of a campaign need from outside its results: the previous campaign, the
// commits since then, and the places of probes in the sources.
#pragma once

#include "reports/results/summary.h"

#include <string>
#include <vector>

namespace brokersim {

/// Reads the campaign that Manifest::previous names. If there is none to read, as on the first
/// night, it prints why, and the reports have no comparison.
reports::Background background_of(const reports::Manifest& manifest,
                                  std::vector<reports::KnownFinding> known);

/// Sets Comparison::commits and Summary::probe_places, as far as this checkout knows them.
void add_facts_of_checkout(reports::Summary& summary);

}  // namespace brokersim
