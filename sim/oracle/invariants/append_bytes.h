// AppendBytes: the byte budget of replication. Checks L5.bytes.
//
// Each reply of a follower permits its leader to send one window of payload
// (raft.max_inflight_bytes), in appends of raft.max_append_bytes; the last append of a window and
// the last entry of an append may exceed them. A chunk of a snapshot holds at most
// raft.snapshot_chunk. Other parts of L5 bound the number of messages and repetitions, so together
// they bound the bytes of a run.
#pragma once

#include "broker_core/raft/message.h"
#include "sim/oracle/datagram_partition.h"
#include "sim/oracle/invariants/checker.h"

#include <cstdint>
#include <vector>

namespace brokersim {

class AppendBytes : Checker {
public:
    AppendBytes(const Evidence& evidence, const broker::Tuning& tuning);

    void on(const PayloadSent& event);
    /// The receiver's role does not matter: a leader may send appends and step down in one step.
    void on(const DatagramArrived& event) {
        if (std::optional<PartitionId> const partition = datagram_partition(event.datagram.bytes)) {
            window_of(*partition, broker::BrokerId{event.node}, event.datagram.from).bytes = 0;
        }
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
