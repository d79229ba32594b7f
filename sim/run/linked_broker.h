// LinkedBroker: plays our broker under its oracle. The program of a user's system lacks it, and so
// needs nothing of the broker's Raft, log or node.
#pragma once

#include "scenarios/src/format/run_config.h"
#include "sim/run.h"
#include "sim/run/log_recorder.h"

#include <memory>

namespace brokersim {

struct LinkedBroker {
    RunResult (*play)(const Scenario& scenario, const RunConfig& config, const RunOptions& options,
                      Trace& trace);
    decltype(&broker_recorder) recorder;
};

/// The library brokersim::run defines this. Without it, the parser accepts no scenario of the
/// broker.
[[gnu::weak]] LinkedBroker linked_broker() asm("brokersim_linked_broker");

}  // namespace brokersim
