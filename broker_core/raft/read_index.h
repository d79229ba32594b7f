// ReadIndex: reads that wait until a quorum has confirmed the leader (thesis 6.4).
#pragma once

#include "broker_core/base/probes.h"
#include "broker_core/base/result.h"
#include "broker_core/raft/peers.h"
#include "broker_core/raft/ready.h"
#include "broker_core/raft/replicated_log.h"
#include "broker_core/raft/replication.h"

#include <cstdint>
#include <vector>

namespace broker::raft {

class ReadIndex {
public:
    ReadIndex(const ReplicatedLog& log, const Peers& peers, Replication& replication, Ready& ready,
              Probes& probes)
        : log_{log}, peers_{peers}, replication_{replication}, ready_{ready}, probes_{probes} {}

    /// See Leader::read_index().
    Result<void> request(std::uint64_t id);
    /// Call when a peer has answered a newer round of heartbeats.
    void confirm_reads();
    /// The leadership ends.
    void lose_reads();
    [[nodiscard]] bool empty() const { return reads_.empty(); }

private:
    struct Read {
        std::uint64_t id;
        LogIndex index;
        std::uint64_t round;
    };

    const ReplicatedLog& log_;
    const Peers& peers_;
    Replication& replication_;
    Ready& ready_;
    Probes& probes_;
    std::vector<Read> reads_;  // ascending by round
};

}  // namespace broker::raft
