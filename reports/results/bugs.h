// Bugs: the failures of one campaign that probably have one cause.
//
// Failures with the same first symptom are one bug. That symptom is the mechanism which the
// post-mortem of the run found (sim/oracle/post_mortem/mechanism.h), or else the first broken rule.
// How a bug shows first depends on the run, and its other symptoms often follow in the same run. So
// the failures of two first symptoms are one bug, too, if
//  - the runs of each show the other's symptom: most of each, or three quarters and a quarter; or
//  - one has at most half the failures of the other, and half of its runs show the other's symptom,
//    or some do and the other's runs show its own at least half as often as it stands first; or
//  - one has at most a fifteenth of the failures of the other, whose runs show its symptom twice as
//    often as it stands first.
// The other mechanisms that explain a run's first violation are those that the run resembles. They
// count as its symptoms in the second half of the second case. A rarer bug also joins another if
//  - it has at most a quarter of the failures and half of its runs resemble the other, or a third
//    and three quarters; or
//  - it has at most half of them and resembles nothing, and three quarters of the other's runs
//    resemble it: it is the general form of the other's mechanism.
// A frequent bug can so hide a rare one that leads to its symptom, until it is fixed: lists of
// findings still name every signature.
#pragma once

#include "reports/results/results.h"

#include <map>
#include <string>
#include <vector>

namespace brokersim::reports {

/// "short_write_ignored", "R9.vote". The group of its signature (groups.h) for a failure of an
/// older campaign, for one that ended its process, and for one with a planted bug, whose cause is
/// known.
std::string first_symptom(const SeedResult& failure);

/// For the first symptom of each failure: the most frequent one of its bug. The order of the
/// failures does not matter.
std::map<std::string, std::string> bugs_of(const std::vector<const SeedResult*>& failures);

}  // namespace brokersim::reports
