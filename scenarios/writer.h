// Writes the resolved form: a Scenario as a file again, with every default filled in.
#pragma once

#include "scenarios/src/format/scenario.h"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

/// Returns a complete scenario file without `extends`; reading it gives an equal Scenario. Drawn
/// elements of a plan are written as script elements with `may_miss`.
std::string write_scenario(const Scenario& scenario);

/// 64-bit hash of the resolved form without name, why, covers, tags, seeds and wall limit, which do
/// not affect a run.
std::uint64_t hash_scenario(const Scenario& scenario);

/// Writes one element of `faults.script` as JSON on one line. drawn: fields that are distributions.
std::string write_element(const Element& element, const std::vector<DrawnField>& drawn = {});

/// The word for work in flight in a scenario file, such as "group_window".
std::string_view name_of(ArmOn on);

}  // namespace brokersim
