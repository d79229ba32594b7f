// Writes the faults of the resolved form.
#pragma once

#include "scenarios/src/format/object_writer.h"
#include "scenarios/src/format/scenario.h"

#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

/// Writes the distribution of a field if it has one in `drawn`, otherwise `value`.
void write_field(ObjectWriter& object, std::string_view key, ElementField field, std::int64_t value,
                 const std::vector<DrawnField>& drawn);
/// Writes the object of `when`.
std::string write_when(const Trigger& trigger, const std::vector<DrawnField>& drawn);
/// Writes the object of `faults`.
std::string write_faults(const FaultSpec& faults);

}  // namespace brokersim
