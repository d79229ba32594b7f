// Metadata requests: the brokers, and the leader and replicas of each partition.
//
// A response is composed only when it can leave, at the end of a step. Behind a parked fetch it
// would grow stale, and undo what its client has meanwhile learned from another broker: without
// leader epochs, the client cannot tell which response is newer.
#pragma once

#include "broker_core/broker/connections.h"
#include "broker_core/broker/node_env.h"
#include "broker_core/broker/peers.h"
#include "broker_core/protocol/metadata.h"

namespace broker {

class Metadata {
public:
    Metadata(const NodeEnv& env, const Peers& peers, Connections& connections)
        : env_{env}, peers_{peers}, connections_{connections} {}

    void on_metadata(Instant /*now*/, const ClientRequest& request,
                     const protocol::MetadataRequest& /*metadata*/) {
        connections_.open_deferred_slot(request);
    }
    /// Answers the requests whose connections have no earlier response left to send.
    void serve_due(Time now);

private:
    [[nodiscard]] Bytes response_frame(Time now, const Slot& slot) const;

    NodeEnv env_;
    const Peers& peers_;
    Connections& connections_;
};

}  // namespace broker
