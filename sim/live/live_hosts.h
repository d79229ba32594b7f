// The brokers of a live run, as its parts see them.
#pragma once

#include "sim/faults/cluster_view.h"
#include "sim/live/brokers.h"
#include "sim/world/outcome.h"

#include <cstdint>
#include <vector>

namespace brokersim {

struct LiveHost {
    enum class State : std::uint8_t { down, up, stopping } state = State::down;
    bool failed = false;  // it ended by itself, and is not started again
    std::uint32_t incarnation = 0;
    BrokerState seen;  // of the last process
    Activity activity;
    std::vector<std::uint32_t> pauses;  // elements that hold it
    std::vector<NodeLife> ended;        // its former processes

    [[nodiscard]] bool serves() const { return state == State::up && seen.accepts_clients; }
};
using LiveHosts = std::vector<LiveHost>;  // 0-based

/// Crashes, restarts and changes of leaders, as the judge must know them.
struct LiveEvent {
    enum class Kind : std::uint8_t { crash, restart, leader } kind;
    std::int64_t time_ns = 0;
    std::uint32_t node = 0;  // from 1
    std::uint32_t partition = 0;
    bool is_only_replica = false;  // leader
};

}  // namespace brokersim
