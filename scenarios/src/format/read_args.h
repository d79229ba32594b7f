// Reads the arguments of a fault, and fields that allow a distribution.
#pragma once

#include "faults/kinds.h"
#include "scenarios/src/format/object_reader.h"
#include "scenarios/src/format/scenario.h"

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

namespace brokersim {

Duration duration_or(std::optional<std::int64_t> nanoseconds, Duration absent = {});

/// Returns the value of a key that allows a distribution. If it is a distribution, returns its
/// smallest value and adds the field to `drawn`.
std::optional<std::int64_t> number_or_drawn(ObjectReader& object, std::string_view key,
                                            ElementField field, std::vector<DrawnField>& drawn);

/// Reads `args` of a fault into the element. Reports arguments that the kind does not support
/// (SCN224).
void read_args(ObjectReader& object, const KindRules& rules, const std::vector<TopicSpec>& topics,
               Element& element, std::vector<DrawnField>& drawn);

/// Reports a missing argument without which this kind of fault would have no effect (SCN013).
void need_argument(ObjectReader& object, const KindRules& rules);

}  // namespace brokersim
