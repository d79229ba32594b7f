// The editor schema: the accepted structure of a scenario file, as JSON Schema draft-07.
#pragma once

#include <string>

namespace brokersim {

/// Generates the formatted schema from the table of keys. Everything that the schema rejects, the
/// parser rejects, too. Only the parser checks ranges of durations and sizes, the number of
/// decimals, the length of weights, and rules about several places of a file (SCN2xx).
std::string editor_schema();

}  // namespace brokersim
