// PartitionWindow: the client batches that a leader has in flight in one partition. Checks
// L8.window.
//
// Uncommitted ones stay within raft.max_uncommitted_bytes, except that a single batch may exceed
// it. Those that the leader has not stored stay within wal.queue_max.
#pragma once

#include "sim/oracle/invariants/checker.h"

#include <cstdint>

namespace brokersim {

class PartitionWindow : Checker {
public:
    PartitionWindow(const Evidence& evidence, const broker::Tuning& tuning)
        : Checker{evidence},
          uncommitted_max_bytes_{tuning.raft.max_uncommitted_bytes},
          queue_max_{tuning.wal.queue_max} {}

    void on(const LeaderAppended& event);

private:
    std::uint64_t uncommitted_max_bytes_;
    std::uint64_t queue_max_;
};

}  // namespace brokersim
