// Who leads: what this broker knows from Raft or from the notices of other brokers, and the notices
// that it sends itself.
//
// Raft messages reach only the members of a partition, but a client may ask any broker for the
// leader. So a leader sends notices to the brokers that are not members of its partition: at once
// when its term begins, and then periodically.
#pragma once

#include "broker_core/broker/node_env.h"
#include "broker_core/broker/notice.h"
#include "broker_core/broker/notice_timing.h"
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

struct HeardLeader {
    BrokerId leader;
    Term term;
    std::vector<BrokerId> voters = {};
    LogIndex log_end = {};  // of this broker's replica when the notice arrived
};
using HeardLeaders = Expiring<PartitionId, HeardLeader>;
/// Keeps the newer one, by its term, of this notice and one that still counts.
void hear(HeardLeaders& heard, Time now, PartitionId partition, HeardLeader notice);

class Leaders {
public:
    Leaders(const NodeEnv& env, const ReplicaSet& replicas)
        : env_{env},
          replicas_{replicas},
          heard_{env.tuning.raft.election_timeout * notice_counts_for},
          timer_{env.tuning.raft} {}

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
        if ((timer_.is_due(now) || has_begun_to_lead) && env_.talks_to_peers()) {
            announce(now);
        }
    }

private:
    void announce(Time now);
    void send_notices(std::span<const PartitionId> partitions);

    NodeEnv env_;
    const ReplicaSet& replicas_;
    HeardLeaders heard_;
    NoticeTimer timer_;
};

}  // namespace broker
