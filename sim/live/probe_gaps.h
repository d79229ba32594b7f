// Finds gaps in the simulation: probes that real brokers reach and simulated ones do not.
#pragma once

#include "broker_core/base/probes.h"

#include <string>

namespace brokersim {

/// Simulates `against` (SCENARIO[:SEEDS]), and returns a line that names the probes in `real` that
/// no simulated run reached. Throws CommandError if there is no such scenario.
std::string gaps_line(const broker::Probes& real, const std::string& against);

}  // namespace brokersim
