// Requests of administrators: events of the host, and Kafka requests of their clients.
//
// Most events go to a partition's leader: leadership transfer, change of members, deletion
// of records or of the partition. Other brokers take three kinds: a forced change of members goes
// to each remaining voter, the creation of a partition to each broker that will hold it, and a
// reassignment to any broker.
//
// The operator of the brokers decides which topics exist and how they are set, so clients can read
// settings and change none. Each refusal leaves at once and says why: a client that gets no answer
// would hang until its own timeout. Clients may move partitions between brokers (KIP-455).
#pragma once

#include "broker_core/broker/connections.h"
#include "broker_core/broker/node_env.h"
#include "broker_core/broker/partition_lifecycle.h"
#include "broker_core/broker/peers.h"
#include "broker_core/broker/replica_set.h"
#include "broker_core/protocol/describe_configs.h"
#include "broker_core/protocol/reassignments.h"
#include "broker_core/protocol/topic_admin.h"

#include <list>
#include <string>
#include <string_view>

namespace broker {

class Admin {
public:
    Admin(const NodeEnv& env, ReplicaSet& replicas, Connections& connections,
          PartitionLifecycle& lifecycle, Peers& peers)
        : env_{env},
          replicas_{replicas},
          connections_{connections},
          lifecycle_{lifecycle},
          leaders_{peers.leaders},
          members_{peers.members} {}

    /// A fact reports whether the request was accepted.
    void on_admin(Instant time, const AdminRequested& request);
    void on_create_topics(Instant now, const ClientRequest& request,
                          const protocol::CreateTopicsRequest& wanted);
    void on_delete_topics(Instant now, const ClientRequest& request,
                          const protocol::DeleteTopicsRequest& wanted);
    void on_create_partitions(Instant now, const ClientRequest& request,
                              const protocol::CreatePartitionsRequest& wanted);
    void on_describe_configs(Instant now, const ClientRequest& request,
                             const protocol::DescribeConfigsRequest& wanted);
    void on_alter_reassignments(Instant now, const ClientRequest& request,
                                const protocol::AlterReassignmentsRequest& wanted);
    /// Answers the reassignments that the host has recorded by now.
    void answer_recorded();
    void on_list_reassignments(Instant now, const ClientRequest& request,
                               const protocol::ListReassignmentsRequest& wanted);

private:
    /// A response that waits until its wishes are durable.
    struct Unrecorded {
        ConnectionId connection;
        std::uint64_t slot = 0;
        std::list<std::string> names{};  // that the response refers to
        protocol::AlterReassignmentsResponse response{};
        std::vector<Reassignment> wishes{};
    };
    enum class ReplicaCount : std::uint8_t { stays, may_change };
    protocol::ReassignedPartitionResult alter_reassignment(
        Instant now, std::string_view topic, const protocol::ReassignedPartition& asked,
        ReplicaCount count);

    NodeEnv env_;
    ReplicaSet& replicas_;
    Connections& connections_;
    PartitionLifecycle& lifecycle_;
    const Leaders& leaders_;
    Members& members_;
    std::list<Unrecorded> unrecorded_;
};

}  // namespace broker
