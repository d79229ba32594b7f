// Origin: every value of a scenario, defaults included, and the file and line that set it.
#pragma once

#include "scenarios/parser.h"

#include <string>
#include <vector>

namespace brokersim {

struct OriginRow {
    std::string pointer;  // "/cluster/brokers"
    std::string value;    // as in a scenario file; lists and distributions are one value
    std::string origin;   // "FILE:LINE", "FILE:LINE (matrix)", or "default"
};

/// Returns one row per value of the resolved form of the scenario at `path` ("PATH@SUFFIX" for a
/// variant of a matrix), in the order of the table of keys. The scenario must be valid.
std::vector<OriginRow> origins_of(const std::string& path, const Scenario& scenario);

/// The resolved form, formatted for people.
std::string resolved_text(const Scenario& scenario);

}  // namespace brokersim
