// Which replicas are in sync: the answer for clients, and the notices of leaders behind it.
//
// Tools that restart brokers one by one go on once all replicas are in sync. So a broker names one
// only if the leader would.
//
// Only the leader knows, but clients ask any broker for the in-sync replicas. Without a sync notice
// all voters count as in sync, so a healthy cluster sends none. A leader sends one to all others at
// once when the voters out of sync change, periodically while there are any, and once more when all
// are back.
#pragma once

#include "broker_core/broker/leaders.h"
#include "broker_core/broker/node_env.h"
#include "broker_core/broker/notice.h"
#include "broker_core/broker/notice_timing.h"
#include "broker_core/broker/replica_set.h"

#include <map>
#include <optional>
#include <vector>

namespace broker {

using HeardOutOfSync = Expiring<PartitionId, OutOfSync>;
/// Keeps the newest notice of each partition. An expired one also yields to a lower term, which a
/// forced leader may have.
void hear(HeardOutOfSync& heard, Time now, const OutOfSync& notice);

class InSync {
public:
    InSync(const NodeEnv& env, const ReplicaSet& replicas)
        : env_{env},
          replicas_{replicas},
          heard_{env.tuning.raft.election_timeout * notice_counts_for},
          timer_{env.tuning.raft} {}

    /// The voters that a client may count on, as far as this broker can vouch for them.
    [[nodiscard]] std::vector<BrokerId> replicas_of(PartitionId partition,
                                                    const Leadership& leadership, Time now) const;

    /// The steps so far were those of the boot, in which no notice could arrive.
    void on_booted() { listening_since_.reset(); }
    void on_notice(Time now, const DatagramReceived& event);
    /// Call at the end of each step.
    void maybe_send_notices(Time now);

private:
    /// A voter as the last notice of its leader described it.
    struct Told {
        BrokerId voter;
        /// Whether the leader hears it. A broker that is back has missed the notices before.
        bool heard = false;

        friend bool operator==(const Told&, const Told&) = default;
    };

    /// The voters that are out of sync with a replica that leads.
    [[nodiscard]] std::vector<Told> out_of_sync(const Replica& led, Time now) const;
    void send_notices(Time now);

    NodeEnv env_;
    const ReplicaSet& replicas_;
    HeardOutOfSync heard_;
    std::optional<Time> listening_since_;
    /// By partition that is led here; only those with voters out of sync.
    std::map<PartitionId, std::vector<Told>> told_;
    NoticeTimer timer_;
};

}  // namespace broker
