// Bugs: the groups (groups.h) of one campaign that probably have one cause.
//
// Which rule notices a bug first depends on the run, and the other rules often follow in the same
// run. So two groups are one bug if
//  - most runs of each also show a first symptom of the other, or
//  - one has at most half the failures of the other, and some run shows a first symptom of both.
// A frequent bug with many symptoms can so hide a rare one until it is fixed: lists of findings
// still name every signature.
#pragma once

#include "reports/results.h"

#include <map>
#include <string>
#include <vector>

namespace brokersim::reports {

/// For the group of each failure: the largest group of its bug. The order of the failures does not
/// matter. Failures without symptoms, from older campaigns, join no other group.
std::map<std::string, std::string> bugs_of(const std::vector<const SeedResult*>& failures);

}  // namespace brokersim::reports
