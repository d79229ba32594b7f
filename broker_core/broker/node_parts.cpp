// Connects the parts of a node, and hands each request and each output to the part that wants it.
#include "broker_core/broker/node_parts.h"

#include "broker_core/protocol/api_table.h"
#include "broker_core/protocol/api_versions.h"

#include <utility>

namespace broker {

NodeParts::NodeParts(const NodeEnv& of_node, NodeState& state, Disk& disk, ReplicaSet& replicas)
    : env{of_node},
      connections{env.topics, env.network, env.tuning.broker.pipelined_max, env.probes},
      lifecycle{env, disk, replicas},
      peers{env, replicas},
      admission{env, replicas},
      produce{env, replicas, connections, admission},
      fetches{env, replicas, connections},
      lookups{env, replicas, connections},
      metadata{env, peers, connections},
      group_log{env, replicas, connections},
      groups{env, replicas, connections, peers.leaders, group_log},
      admin{env, replicas, connections, lifecycle, peers},
      shutdown{env, state, replicas, connections, lifecycle} {}

void NodeParts::on_request(Instant now, const RequestReceived& event) {
    Result<protocol::RequestFrame> const frame = protocol::decode_request_frame(event.frame);
    if (!frame || !route(now, {event.connection, frame->header, frame->body, event.frame,
                               event.client_host})) {
        admission.release(connections.close(event.connection));
        forget_requests(event.connection);
    }
    forget_closed_by_produce();
}

bool NodeParts::route(Instant now, const ClientRequest& request) {
    using protocol::ApiKey;
    const protocol::OfferedApi* const api = protocol::find_api(request.header.api_key);
    if (api == nullptr || (api->key != ApiKey::api_versions &&
                           !protocol::offers(api->key, request.header.api_version))) {
        return false;
    }
    auto const call = [&]<class Part, class Message>(
                          Part& part,
                          void (Part::*handler)(Instant, const ClientRequest&, const Message&)) {
        auto const message = protocol::decode<Message>(request.body, request.header.api_version);
        if (message) {
            (part.*handler)(now, request, *message);
        }
        return message.has_value();
    };
    switch (api->key) {
        case ApiKey::api_versions:
            return answer_api_versions(request);
        case ApiKey::produce:
            env.probes.reached(Probe::produce_entry);
            return call(produce, &Produce::on_produce);
        case ApiKey::init_producer_id:
            return call(produce, &Produce::on_init_producer_id);
        case ApiKey::fetch:
            return call(fetches, &Fetches::on_fetch);
        case ApiKey::list_offsets:
            return call(lookups, &OffsetLookups::on_list_offsets);
        case ApiKey::metadata:
            return call(metadata, &Metadata::on_metadata);
        case ApiKey::create_topics:
            return call(admin, &Admin::on_create_topics);
        case ApiKey::delete_topics:
            return call(admin, &Admin::on_delete_topics);
        case ApiKey::create_partitions:
            return call(admin, &Admin::on_create_partitions);
        case ApiKey::describe_configs:
            return call(admin, &Admin::on_describe_configs);
        case ApiKey::alter_partition_reassignments:
            return call(admin, &Admin::on_alter_reassignments);
        case ApiKey::list_partition_reassignments:
            return call(admin, &Admin::on_list_reassignments);
        case ApiKey::find_coordinator:
            return call(groups, &GroupRequests::on_find_coordinator);
        case ApiKey::join_group:
            return call(groups, &GroupRequests::on_join_group);
        case ApiKey::sync_group:
            return call(groups, &GroupRequests::on_sync_group);
        case ApiKey::heartbeat:
            return call(groups, &GroupRequests::on_heartbeat);
        case ApiKey::leave_group:
            return call(groups, &GroupRequests::on_leave_group);
        case ApiKey::offset_commit:
            return call(groups, &GroupRequests::on_offset_commit);
        case ApiKey::offset_fetch:
            return call(groups, &GroupRequests::on_offset_fetch);
        case ApiKey::list_groups:
            return call(groups, &GroupRequests::on_list_groups);
        case ApiKey::describe_groups:
            return call(groups, &GroupRequests::on_describe_groups);
        case ApiKey::delete_groups:
            return call(groups, &GroupRequests::on_delete_groups);
    }
    return false;  // no enumerator
}

bool NodeParts::answer_api_versions(ClientRequest request) {
    std::int16_t const version = request.header.api_version;
    if (!protocol::offers(protocol::ApiKey::api_versions, version)) {
        request.header.api_version = 0;  // the one that every client reads (KIP-511)
        connections.respond(request, protocol::unsupported_api_versions());
        return true;
    }
    if (!protocol::decode<protocol::ApiVersionsRequest>(request.body, version)) {
        return false;
    }
    connections.respond(request, protocol::offered_api_versions());
    return true;
}

void NodeParts::deliver(Replica& replica) {
    PartitionId const partition = replica.partition();
    Replica::Output& output = replica.output();
    for (wal::Reply& reply : output.opened) {
        if (reply.peer != BrokerId{}) {
            env.network.send(reply.peer, std::move(reply.datagram));
        } else if (reply.part.connection == offset_commits) {
            group_log.on_offsets_stored(reply.part.slot, GroupLog::Stored::yes);
        } else {
            produce.acknowledge(replica, reply);
        }
    }
    auto const end_unknown = [this](const wal::ProducePart& part, Outcome outcome) {
        if (part.connection == offset_commits) {
            group_log.on_offsets_stored(part.slot, GroupLog::Stored::unknown);
        } else {
            produce.end_part(part, outcome);
        }
    };
    for (const wal::ProducePart& part : output.unknown) {
        end_unknown(part, Outcome::leadership_lost);
    }
    for (const wal::ProducePart& part : output.timed_out) {
        env.probes.reached(Probe::produce_timed_out);
        end_unknown(part, Outcome::timed_out);
    }
    if (output.watermark_moved) {
        fetches.wake();
    }
    if (std::exchange(output.stepped_down, false)) {
        fetches.on_stepped_down(partition);
        lookups.on_stepped_down(partition);
    }
    if (!output.reads.empty()) {
        fetches.on_proofs(partition, output.reads);
        lookups.on_proofs(output.reads);
        groups.on_proofs(output.reads);
        output.reads.clear();
    }
    if (!output.read.empty()) {
        fetches.on_entries_read(partition, output.read);
        group_log.on_entries_read(partition, output.read);
        lookups.on_entries_read(partition, output.read);
        output.read.clear();
    }
    output.opened.clear();
    output.unknown.clear();
    output.timed_out.clear();
    output.watermark_moved = false;
}

void NodeParts::forget_requests(ConnectionId connection) {
    admission.forget(connection);
    fetches.forget(connection);
    lookups.forget(connection);
    group_log.forget(connection);
    groups.forget(connection);
}

void NodeParts::close_hung_up() {
    for (ConnectionId const connection : groups.take_hung_up()) {
        admission.release(connections.close(connection));
        forget_requests(connection);
    }
}

void NodeParts::close_connections() {
    admission.release(connections.close_all());
    admission.forget_all();
    fetches.forget_all();
    lookups.forget_all();
    groups.forget_all();
}

}  // namespace broker
