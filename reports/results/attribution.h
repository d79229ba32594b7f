// Attribution: chooses the symptom under which each failure is listed.
//
// A run lists its symptoms in order, and the first one normally names its bug. A later symptom is
// either a consequence of the first or a second bug. Where few runs fail, a second bug also fails
// runs of its own, and those list it. Where many fail, the first bug may precede it in every run.
// So a later symptom of several such runs is in doubt, and gets an entry of its own.
#pragma once

#include "reports/results/bugs.h"

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <vector>

namespace brokersim::reports {

/// Moves the chosen symptom of each failure to the front. runs: by scenario, those that passed
/// included. listed: the known bugs, and those of the previous campaign.
void attribute(std::vector<SeedResult>& seeds, const std::map<std::string, std::uint64_t>& runs,
               std::span<const BugMarks* const> listed);

}  // namespace brokersim::reports
