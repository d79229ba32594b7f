// Scenarios of the library, for tests that play them.
#pragma once

#include "scenarios/parser.h"

#include <catch2/catch.hpp>

#include <string>

namespace brokersim::test {

/// path: below scenarios/library/. Fails the test if the file is no scenario.
inline Scenario library_scenario(const std::string& path) {
    ParseOutcome const outcome = parse_scenario(std::string{BROKERSIM_LIBRARY_DIR} + "/" + path);
    REQUIRE(outcome.scenario.has_value());
    return *outcome.scenario;
}

}  // namespace brokersim::test
