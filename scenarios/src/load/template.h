// Creates a new scenario file as a starting point.
#pragma once

#include "scenarios/src/format/scenario.h"

#include <string>

namespace brokersim {

struct NewScenario {
    std::string name;
    std::string schema;  // path of the editor schema, relative to the new file
    std::string base;    // path of the file it extends, relative to the new file
};

/// Returns a formatted file with one fault and an expectation. It is valid, and its fault has an
/// effect in every base with at least one broker. from: the base.
std::string new_scenario(const NewScenario& what, const Scenario& from);

}  // namespace brokersim
