// Semantic checks: well-formed scenarios that contradict themselves or have no effect.
#pragma once

#include "scenarios/src/format/object_reader.h"
#include "scenarios/src/format/scenario.h"

namespace brokersim {

/// Reports contradictions (SCN2xx) and keys without effect, for every value that a distribution can
/// draw. Skips values that were reported before. root: the merged tree, for positions.
void check_meaning(Findings& findings, const JsonValue& root, const Scenario& scenario);

}  // namespace brokersim
