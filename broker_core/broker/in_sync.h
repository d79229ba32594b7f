// Which replicas are in sync: the answer for clients, and the notices of leaders behind it.
//
// Tools that restart brokers one by one go on once all replicas are in sync. So a broker names one
// only if the leader would.
#pragma once

#include "broker_core/broker/leaders.h"
#include "broker_core/broker/node_env.h"
#include "broker_core/broker/replica_set.h"
#include "broker_core/broker/sync_notice.h"

#include <vector>

namespace broker {

class InSync {
public:
    InSync(const NodeEnv& env, const ReplicaSet& replicas) : env_{env}, replicas_{replicas} {}

    /// The voters that a client may count on, as far as this broker can vouch for them.
    [[nodiscard]] std::vector<BrokerId> replicas_of(PartitionId partition,
                                                    const Leadership& leadership, Time now) const;

    /// The steps so far were those of the boot, in which no notice could arrive.
    void on_booted() { notices_.since.reset(); }
    void on_notice(Time now, const DatagramReceived& event);
    /// Call at the end of each step.
    void maybe_send_notices(Time now);

private:
    /// The voters that are out of sync with a replica that leads.
    [[nodiscard]] std::vector<SyncNotices::Told> out_of_sync(const Replica& led, Time now) const;
    void send_notices(Time now);

    NodeEnv env_;
    const ReplicaSet& replicas_;
    SyncNotices notices_;
};

}  // namespace broker
