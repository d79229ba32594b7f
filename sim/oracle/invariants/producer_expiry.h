// ProducerExpiry: compares the marks of the producer clock with the leader's own clock. All other
// rules about idempotent producers believe those marks.
//
//   B10.clock     a mark counts time that has not passed, or that passed before the leadership or
//                 long before the last batch. Active producers expire, and retries are stored
//                 twice. Or the clock of the table is not the sum of the marks
//   L8.clock      a leader with several producers writes no mark, so none of them ever expires
//   L8.producers  after a batch, the table holds more expired producers than it may keep
#pragma once

#include "sim/oracle/invariants/checker.h"
#include "sim/oracle/invariants/per_replica.h"

#include <cstdint>

namespace brokersim {

class ProducerExpiry : Checker {
public:
    ProducerExpiry(const Evidence& evidence, const broker::Tuning& tuning);

    void on(const BecameLeader& event) {
        clocks_.at(event.node, event.leader.partition()) = Clock{event.now, event.now};
    }
    void on(const LeaderAppended& event);

private:
    struct Clock {
        Time counted;               // the next mark may count only the time after this
        Time unmarked_since;        // the last mark, or the last batch that needed none
        bool needs_marks = false;   // the table had several producers after the last batch
        bool has_advanced = false;  // since the table was checked
    };

    void on_mark(std::uint32_t node, PartitionId partition, std::int64_t elapsed_ms, Time now);
    void check_table(std::uint32_t node, PartitionId partition,
                     const broker::partition::ProducerState& table);

    broker::partition::ProducerStateOptions options_;
    Duration lag_max_;  // of the marks behind a batch
    PerReplica<Clock> clocks_;
};

}  // namespace brokersim
