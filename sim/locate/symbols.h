// Maps code addresses to source lines, using the program addr2line.
#pragma once

#include "sim/locate/suspicion.h"

#include <tl/expected.hpp>

#include <cstdint>
#include <string>
#include <vector>

namespace brokersim {

/// The place of each address: the innermost function that a source file (not a header) of
/// broker_core/ defines. Lambdas belong to the function around them. The error is a message for the
/// user.
tl::expected<std::vector<CodePlace>, std::string> places_of(
    const std::string& executable, const std::vector<std::uint64_t>& addresses);

/// Parses the output of `addr2line -a -f -C -i` into the places that places_of() returns.
std::vector<CodePlace> parse_places(const std::string& printed);

}  // namespace brokersim
