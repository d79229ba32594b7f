// The state of each broker of a live run, which the run's components share.
#pragma once

#include "sim/faults/cluster_view.h"
#include "sim/live/brokers.h"
#include "sim/world/outcome.h"

#include <cstdint>
#include <vector>

namespace brokersim {

struct LiveHost {
    enum class State : std::uint8_t { down, up, stopping } state = State::down;
    bool failed = false;  // the broker exited unexpectedly, and stays down until the faults end
    std::uint32_t incarnation = 0;
    BrokerState seen;  // the last observed state of the broker's latest process
    Activity activity;
    std::vector<std::uint32_t> pauses;  // the faults of the plan that keep the broker paused
    std::vector<NodeLife> ended;        // its former processes

    [[nodiscard]] bool serves() const { return state == State::up && seen.accepts_clients; }
};
using LiveHosts = std::vector<LiveHost>;  // indexed by broker, from 0

/// A crash, restart or leader change, to be recorded in the history for the judge.
struct LiveEvent {
    enum class Kind : std::uint8_t { crash, restart, leader } kind;
    std::int64_t time_ns = 0;
    std::uint32_t node = 0;  // the broker's number, from 1
    std::uint32_t partition = 0;
    bool is_only_replica = false;  // for Kind::leader: the partition has no other replica
};

}  // namespace brokersim
