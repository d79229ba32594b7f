// The parts of a campaign's reports that say how much it has tested.
#pragma once

#include "reports/document/document.h"
#include "reports/results/summary.h"

#include <string>

namespace brokersim::reports {

/// The discovery curves, and whether a longer campaign would find more.
void write_discovery(Document& document, const Summary& summary);
/// The probes, rules and faults that the runs covered, and those that they missed.
void write_coverage(Document& document, const Summary& summary);
/// What a pass is worth: the lines that runs reached, the canaries, the check of determinism, and
/// the campaign's limits.
void write_evidence(Document& document, const Summary& summary);

/// The meaning of a probe, its name, and its line in the sources if that is known.
Pieces probe_pieces(const Summary& summary, const std::string& probe);

}  // namespace brokersim::reports
