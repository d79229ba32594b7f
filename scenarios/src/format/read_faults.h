// Reads the triggers and faults of a scenario file.
#pragma once

#include "scenarios/src/format/object_reader.h"
#include "scenarios/src/format/scenario.h"

namespace brokersim {

/// Reads the trigger of an object: exactly one of `at`, `when` and (if `arm` is true) `arm`. With
/// `arm`, `at` is the earliest time. drawn: receives the fields that are distributions. nullopt: an
/// error was reported.
std::optional<Trigger> read_trigger(ObjectReader& object, bool arm,
                                    const std::vector<TopicSpec>& topics,
                                    std::vector<DrawnField>& drawn);

FaultSpec read_faults(ObjectReader& scenario, const std::vector<TopicSpec>& topics);

}  // namespace brokersim
