// HeartbeatRounds: the heartbeats that a leader has sent one follower since its last payload.
#pragma once

#include "broker_core/raft/message.h"

#include <cstdint>
#include <optional>

namespace brokersim {

/// Its owner resets it when an append or a chunk of a snapshot leaves.
class HeartbeatRounds {
public:
    void on_heartbeat(const broker::raft::Message& heartbeat) {
        first_ = first_.value_or(heartbeat.round);
    }
    /// Whether this replies to a heartbeat that left before the payload, which may still be on its
    /// way.
    [[nodiscard]] bool is_early(const broker::raft::Message& reply) const {
        return reply.kind == broker::raft::MessageKind::heartbeat_reply &&
               (!first_ || reply.round < *first_);
    }

private:
    std::optional<std::uint64_t> first_;
};

}  // namespace brokersim
