// AppendBytes: the byte budget of replication. Checks L5.bytes.
//
// Each reply of a follower permits its leader to send one window of payload
// (raft.max_inflight_bytes), in appends of raft.max_append_bytes; the last append of a window and
// the last entry of an append may exceed them. A chunk of a snapshot holds at most
// raft.snapshot_chunk. Other parts of L5 bound the number of messages and repetitions, so together
// they bound the bytes of a run.
#pragma once

#include "broker_core/raft/message.h"
#include "sim/oracle/invariants/checker.h"

#include <cstdint>
#include <vector>

namespace brokersim {

class AppendBytes : Checker {
public:
    AppendBytes(const Evidence& evidence, const broker::Tuning& tuning);

    /// An append or a chunk of a snapshot leaves its leader.
    void on_sent(PartitionId partition, const broker::raft::Received& sent);
    /// A message of any kind has reached a broker. Its role does not matter: a leader may send
    /// appends and step down in the same step.
    void on_heard(PartitionId partition, broker::BrokerId receiver, broker::BrokerId sender) {
        window_of(partition, receiver, sender).bytes = 0;
    }

private:
    /// A new term, configuration or disk restarts the replication to a follower.
    struct Window {
        Term term;
        LogIndex configuration;
        broker::DiskUuid disk;
        std::uint64_t bytes = 0;  // sent since the last reply
    };

    Window& window_of(PartitionId partition, broker::BrokerId leader, broker::BrokerId follower);

    broker::RaftTuning limits_;
    std::vector<Window> windows_;  // by partition, leader and follower
};

}  // namespace brokersim
