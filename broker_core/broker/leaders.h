// Who leads: what this broker knows from Raft or from the notices of other brokers, and the notices
// that it sends itself.
#pragma once

#include "broker_core/broker/leader_notice.h"
#include "broker_core/broker/node_env.h"
#include "broker_core/broker/replica_set.h"

#include <algorithm>
#include <span>
#include <string_view>
#include <vector>

namespace broker {

struct Leadership {
    BrokerId leader;               // 0: unknown
    std::vector<BrokerId> voters;  // as far as this broker knows
    Term term;                     // of the leader
};

class Leaders {
public:
    Leaders(const NodeEnv& env, const ReplicaSet& replicas) : env_{env}, replicas_{replicas} {}

    [[nodiscard]] Leadership leadership_of(PartitionId partition, Time now) const;
    /// Whether this broker knows any partition of the topic, be it from the notice of a leader.
    [[nodiscard]] bool exists(const TopicConfig& topic, Time now) const;
    /// nullptr unless it exists in that sense.
    [[nodiscard]] const TopicConfig* existing_topic(std::string_view name, Time now) const;

    void on_notice(Time now, const DatagramReceived& event);
    /// Call at the end of each step. A leader's heartbeats cause enough steps, so these notices
    /// need no deadline of their own.
    void maybe_send_notices(Time now) {
        bool const has_begun_to_lead =
            std::ranges::find(env_.facts, FactKind::became_leader, &Fact::kind) != env_.facts.end();
        if ((now >= next_notice_ || has_begun_to_lead) && env_.talks_to_peers()) {
            announce(now);
        }
    }

private:
    void announce(Time now);
    void send_notices(std::span<const PartitionId> partitions);

    NodeEnv env_;
    const ReplicaSet& replicas_;
    HeardLeaders heard_;
    Time next_notice_;  // not before
};

}  // namespace broker
