// Requests of consumer groups. Each goes to the broker that leads the partition of
// `__consumer_offsets`; any broker tells which one that is.
#pragma once

#include "broker_core/broker/connections.h"
#include "broker_core/broker/group_log.h"
#include "broker_core/broker/leaders.h"
#include "broker_core/broker/node_env.h"
#include "broker_core/broker/replica_set.h"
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
    /// Administrators ask every broker, and add the answers up. So a broker that does not
    /// coordinate lists nothing only once it has heard from the coordinator again.
    void on_list_groups(Instant now, const ClientRequest& request,
                        const protocol::ListGroupsRequest& list);
    void on_describe_groups(Instant now, const ClientRequest& request,
                            const protocol::DescribeGroupsRequest& describe);
    void on_delete_groups(Instant now, const ClientRequest& request,
                          const protocol::DeleteGroupsRequest& wanted);

    /// Answers the requests that wait no longer; all of them if the node stops.
    void serve_parked(Time now);
    [[nodiscard]] Time next_deadline() const {
        return listings_.empty() ? Time::never() : listings_.front().until;
    }
    /// A datagram of that broker has arrived.
    void on_heard_from(BrokerId broker);
    void on_proofs(const std::vector<raft::ReadReady>& proofs);
    /// The proofs of a removed replica never complete.
    void on_replica_removed(PartitionId partition);
    /// The connections that the node must close in this step, in place of an answer.
    std::set<ConnectionId> take_hung_up() { return std::exchange(hung_up_, {}); }
    void forget(ConnectionId connection);
    void forget_all() {
        parked_.clear();
        listings_.clear();
        hung_up_.clear();
    }

private:
    /// Waits for a proof of leadership, and for earlier commits of its connection.
    struct Read {
        using Answer = void (GroupRequests::*)(const Read& read, protocol::KafkaError error);

        groups::Caller caller;
        Bytes request;  // the body
        std::int16_t version = 0;
        Answer answer = nullptr;
        std::optional<std::uint64_t> proof = {};  // its number, while it is in flight
        bool lost = false;                        // the proof failed
    };
    /// A ListGroups request that waits for a sign of life from another broker.
    struct Listing {
        groups::Caller caller;
        BrokerId coordinator;
        Time until;
    };

    groups::Caller open_slot(const ClientRequest& request) {
        return {request.connection, connections_.open_slot(request)};
    }
    /// 0: unknown. Requires the topic of offsets.
    [[nodiscard]] BrokerId coordinator_at(Time now) const {
        return leaders_.leadership_of(*env_.offsets_partition, now).leader;
    }
    /// Why this broker cannot serve the members of that group now; none: it can.
    [[nodiscard]] protocol::KafkaError error_for_members(std::string_view group) const;
    void begin_read(Time now, const ClientRequest& request, Read::Answer answer);
    /// Answers the request if possible; returns whether it did.
    bool serve(const Read& read);
    void answer_offset_fetch(const Read& read, protocol::KafkaError error);
    void answer_list_groups(const Read& read, protocol::KafkaError error);
    void answer_describe_groups(const Read& read, protocol::KafkaError error);

    NodeEnv env_;
    ReplicaSet& replicas_;
    Connections& connections_;
    const Leaders& leaders_;
    GroupLog& log_;
    std::vector<Read> parked_;
    std::vector<Listing> listings_;
    std::set<ConnectionId> hung_up_;
};

}  // namespace broker
