// Reads the sections of a merged file into a typed and checked Scenario.
#pragma once

#include "scenarios/src/format/findings.h"
#include "scenarios/src/format/scenario.h"

#include <string>

namespace brokersim {

/// root: the merged tree. path: of the file. suffix: of the child of a matrix, or "". Errors are
/// added to `findings`; the scenario then has defaults in those places.
Scenario read_sections(Findings& findings, const JsonValue& root, const std::string& path,
                       const std::string& suffix);

}  // namespace brokersim
