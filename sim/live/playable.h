// What of a scenario real machines can play, and what only a simulation can.
#pragma once

#include "scenarios/src/draw/run_config.h"
#include "scenarios/src/format/scenario.h"

#include <string>
#include <vector>

namespace brokersim {

/// Something that a live run cannot play.
struct Obstacle {
    std::string word;  // `--without WORD` leaves it out: a fault kind, "power_loss", "min_insync"
    std::string text;
};

struct Adapted {
    RunConfig config;  // without what cannot be played
    std::vector<Obstacle>
        obstacles;                   // that no `without` names: the run would prove less than asked
    std::vector<std::string> notes;  // what is played in another way
    std::vector<std::string> flags;  // of every brokerd
    bool lacks_faults = false;       // `without` has left out at least one
};

/// where: "local", or "cluster" for brokers that run already. without: words of obstacles, or
/// "simulated" for all.
enum class LivePlace : std::uint8_t { local, cluster };
Adapted adapt_to_machines(const Scenario& scenario, RunConfig config, LivePlace place,
                          const std::vector<std::string>& without);

}  // namespace brokersim
