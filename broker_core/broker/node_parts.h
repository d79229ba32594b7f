// The parts of a node, in the order of their dependencies, and the routing of client requests.
#pragma once

#include "broker_core/broker/admin.h"
#include "broker_core/broker/admission.h"
#include "broker_core/broker/connections.h"
#include "broker_core/broker/fetch.h"
#include "broker_core/broker/group_log.h"
#include "broker_core/broker/group_requests.h"
#include "broker_core/broker/metadata.h"
#include "broker_core/broker/offset_lookups.h"
#include "broker_core/broker/partition_lifecycle.h"
#include "broker_core/broker/peers.h"
#include "broker_core/broker/produce.h"
#include "broker_core/broker/shutdown.h"

namespace broker {

/// Each part knows only parts that stand before it.
struct NodeParts {
    NodeParts(const NodeEnv& of_node, NodeState& state, Disk& disk, ReplicaSet& replicas);

    /// Closes the connection of a request that it cannot route.
    void on_request(Instant now, const RequestReceived& event);
    /// Decodes a request for its part. Returns false if it is malformed or not offered.
    bool route(Instant now, const ClientRequest& request);
    bool answer_api_versions(ClientRequest request);
    /// Hands the output of a replica to the parts that wait for it.
    void deliver(Replica& replica);
    /// The connection is closed, so its requests wait no longer.
    void forget_requests(ConnectionId connection);
    void forget_closed_by_produce() {
        if (produce.has_closed()) {
            for (ConnectionId const connection : produce.take_closed()) {
                forget_requests(connection);
            }
        }
    }
    /// Closes the connections on which GroupRequests hangs up.
    void close_hung_up();
    void close_connections();

    NodeEnv env;
    Connections connections;
    PartitionLifecycle lifecycle;
    Peers peers;
    Admission admission;
    Produce produce;
    Fetches fetches;
    OffsetLookups lookups;
    Metadata metadata;
    GroupLog group_log;
    GroupRequests groups;
    Admin admin;
    Shutdown shutdown;
};

}  // namespace broker
