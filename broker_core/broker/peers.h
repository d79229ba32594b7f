// The notices between brokers, which say what Raft messages do not: who leads, who is in sync, and
// which members a partition should have.
#pragma once

#include "broker_core/broker/disk_notice.h"
#include "broker_core/broker/in_sync.h"
#include "broker_core/broker/leaders.h"
#include "broker_core/broker/members.h"

namespace broker {

struct Peers {
    Peers(const NodeEnv& env, ReplicaSet& replicas)
        : leaders{env, replicas}, in_sync{env, replicas}, members{env, replicas, leaders} {}

    /// Ignores the kinds of notice that later versions may add.
    void on_notice(Time now, const DatagramReceived& event) {
        if (is_leader_notice(event.bytes)) {
            leaders.on_notice(now, event);
        } else if (is_sync_notice(event.bytes)) {
            in_sync.on_notice(now, event);
        } else if (is_disk_notice(event.bytes)) {
            members.on_disk_notice(now, event);
        } else if (is_reassignment_notice(event.bytes)) {
            members.on_reassignment_notice(now, event);
        }
    }

    Leaders leaders;
    InSync in_sync;
    Members members;
};

}  // namespace broker
