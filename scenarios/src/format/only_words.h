// The words of "only": which kinds of messages a message fault affects.
#pragma once

#include "faults/kinds.h"
#include "scenarios/src/format/object_reader.h"

#include <cstdint>
#include <string>
#include <vector>

namespace brokersim {

/// Reads "only" of a fault into the bits of Element::only; 0 if the key is absent. Reports unknown
/// words (SCN011), and words or keys that the kind does not support (SCN224).
std::uint32_t read_only_words(ObjectReader& object, const KindRules& rules);

/// The words for the bits of Element::only, as in a scenario file.
std::vector<std::string> only_words(std::uint32_t only);

}  // namespace brokersim
