// IdleTails: deleted records leave the log of a partition without writes. Checks L8.deleted.
//
// A broker keeps a tail of deleted entries for slow followers, and compacts only when enough of
// them have accumulated. In an idle partition none accumulate, so the broker must compact anyway:
// otherwise the last deleted records stay on its disk forever.
#pragma once

#include "broker_core/broker/node.h"
#include "sim/oracle/invariants/checker.h"

#include <cstdint>
#include <map>
#include <utility>

namespace brokersim {

class IdleTails : Checker {
public:
    IdleTails(const Evidence& evidence, const broker::Tuning& tuning)
        : Checker{evidence}, bound_{tuning.raft.election_timeout * bound_timeouts} {}

    void on(const PartitionStepped& event) {
        const auto& [node, state, partition, now] = event;
        const broker::Replica* const replica = state.replica(partition);
        if (replica != nullptr && replica->records().log_start() != broker::Offset{} &&
            has_removable_tail(node, *replica)) {
            measure(node, *replica, now);
        } else if (!tails_.empty()) {
            forget(node, partition);
        }
    }
    void on(const ProcessEnded& event);

private:
    static constexpr std::int64_t bound_timeouts = 20;  // the broker waits for 16

    struct Tail {
        LogIndex last;
        Time since;
    };

    void measure(std::uint32_t node, const broker::Replica& replica, Time now);
    void forget(std::uint32_t node, PartitionId partition);
    [[nodiscard]] bool has_removable_tail(std::uint32_t node, const broker::Replica& replica) const;

    Duration bound_;
    std::map<std::pair<std::uint32_t, PartitionId>, Tail> tails_;
};

}  // namespace brokersim
