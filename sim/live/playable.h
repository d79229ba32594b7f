// Adapts a scenario to real machines, and lists the parts that only a simulation can play.
#pragma once

#include "scenarios/src/format/run_config.h"
#include "scenarios/src/format/scenario.h"

#include <string>
#include <vector>

namespace brokersim {

/// Something that a live run cannot play.
struct Obstacle {
    /// The value of --without that waives this obstacle: a fault kind, "power_loss" or
    /// "min_insync".
    std::string word;
    std::string text;
};

struct Adapted {
    RunConfig config;                 // without what cannot be played
    std::vector<Obstacle> obstacles;  // the obstacles that --without does not waive
    std::vector<std::string> notes;   // what is left out or played differently
    std::vector<std::string> flags;   // extra flags for every brokerd
    bool lacks_faults = false;        // --without has removed at least one fault
};

/// Where the brokers are: started by this program, or in an existing cluster.
enum class LivePlace : std::uint8_t { local, cluster };
/// Removes from `config` what real machines cannot play. without: the words of the obstacles to
/// waive, or "simulated" for all.
Adapted adapt_to_machines(const Scenario& scenario, RunConfig config, LivePlace place,
                          const std::vector<std::string>& without);

}  // namespace brokersim
