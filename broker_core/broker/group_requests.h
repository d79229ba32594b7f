// Requests of consumer groups. Each goes to the broker that leads the partition of
// `__consumer_offsets`; any broker tells which one that is.
#pragma once

#include "broker_core/broker/connections.h"
#include "broker_core/broker/group_log.h"
#include "broker_core/broker/leaders.h"
#include "broker_core/broker/node_env.h"
#include "broker_core/broker/replica_set.h"
#include "broker_core/protocol/api_versions.h"
#include "broker_core/protocol/group_admin.h"
#include "broker_core/protocol/group_membership.h"
#include "broker_core/protocol/group_offsets.h"

#include <optional>
#include <set>
#include <utility>
#include <vector>

namespace broker {

class GroupRequests {
public:
    GroupRequests(const NodeEnv& env, ReplicaSet& replicas, Connections& connections,
                  const Leaders& leaders, GroupLog& log)
        : env_{env}, replicas_{replicas}, connections_{connections}, leaders_{leaders}, log_{log} {}

    void on_api_versions(ConnectionId connection, const protocol::ApiVersionsRequest& client);
    void on_find_coordinator(Instant now, const ClientRequest& request,
                             const protocol::FindCoordinatorRequest& find);
    void on_join_group(Instant now, const ClientRequest& request,
                       const protocol::JoinGroupRequest& join);
    void on_sync_group(Instant now, const ClientRequest& request,
                       const protocol::SyncGroupRequest& sync);
    void on_heartbeat(Instant now, const ClientRequest& request,
                      const protocol::HeartbeatRequest& heartbeat);
    void on_leave_group(Instant now, const ClientRequest& request,
                        const protocol::LeaveGroupRequest& leave);
    void on_offset_commit(Instant now, const ClientRequest& request,
                          const protocol::OffsetCommitRequest& commit);
    void on_offset_fetch(Instant now, const ClientRequest& request,
                         const protocol::OffsetFetchRequest& fetch);
    void on_list_groups(Instant now, const ClientRequest& request,
                        const protocol::ListGroupsRequest& list);
    void on_describe_groups(Instant now, const ClientRequest& request,
                            const protocol::DescribeGroupsRequest& describe);
    void on_delete_groups(Instant now, const ClientRequest& request,
                          const protocol::DeleteGroupsRequest& wanted);

    /// Answers the OffsetFetch requests that wait no longer; all of them if the node stops.
    void serve_parked();
    void on_proofs(const std::vector<raft::ReadReady>& proofs);
    /// The proofs of a removed replica never complete.
    void on_replica_removed();
    /// The connections that the node must close in this step, in place of an answer.
    std::set<ConnectionId> take_hung_up() { return std::exchange(hung_up_, {}); }
    void forget(ConnectionId connection);
    void forget_all() {
        parked_.clear();
        of_librdkafka_.clear();
        hung_up_.clear();
    }

private:
    /// Waits for a proof of leadership, and for earlier commits of its connection.
    struct OffsetFetch {
        groups::Caller caller;
        Bytes request;  // the body
        std::int16_t version = 0;
        std::optional<std::uint64_t> proof = {};  // its number, while it is in flight
        bool lost = false;                        // the proof failed
    };

    groups::Caller open_slot(const ClientRequest& request) {
        return {request.connection, connections_.open_slot(request)};
    }
    /// Answers the request if possible; returns whether it did.
    bool serve_offset_fetch(const OffsetFetch& read);

    NodeEnv env_;
    ReplicaSet& replicas_;
    Connections& connections_;
    const Leaders& leaders_;
    GroupLog& log_;
    std::vector<OffsetFetch> parked_;
    std::set<ConnectionId> of_librdkafka_;
    std::set<ConnectionId> hung_up_;
};

}  // namespace broker
