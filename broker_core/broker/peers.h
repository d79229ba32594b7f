// The notices between brokers, which say what Raft messages do not: who leads, who is in sync, and
// which members a partition should have.
#pragma once

#include "broker_core/broker/in_sync.h"
#include "broker_core/broker/leaders.h"
#include "broker_core/broker/members.h"

namespace broker {

struct Peers {
    Peers(const NodeEnv& env, ReplicaSet& replicas)
        : leaders{env, replicas}, in_sync{env, replicas}, members{env, replicas, leaders} {}

    /// Requires is_notice(). Ignores the kinds of notice that later versions may add.
    void on_notice(Time now, const DatagramReceived& event) {
        switch (kind_of_notice(event.bytes)) {
            case NoticeKind::leader:
                leaders.on_notice(now, event);
                break;
            case NoticeKind::sync:
                in_sync.on_notice(now, event);
                break;
            case NoticeKind::disk:
                members.on_disk_notice(now, event);
                break;
            case NoticeKind::reassignment:
                members.on_reassignment_notice(now, event);
                break;
            case NoticeKind::peer:
            case NoticeKind::layout:
                break;  // the server's
        }
    }

    Leaders leaders;
    InSync in_sync;
    Members members;
};

}  // namespace broker
