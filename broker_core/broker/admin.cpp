// Requests other than produce and fetch: versions, metadata, producer ids.
#include "broker_core/base/hash.h"
#include "broker_core/broker/group_service.h"
#include "broker_core/protocol/api_versions.h"
#include "broker_core/protocol/init_producer_id.h"
#include "broker_core/protocol/metadata.h"

#include <fmt/compile.h>

#include <algorithm>

namespace broker {
namespace {

using protocol::KafkaError;

}  // namespace

void Node::on_api_versions(ConnectionId connection, const protocol::RequestFrame& request) {
    protocol::RequestHeader header = request.header;
    overtake_guard_.on_api_versions(connection, header.api_version);
    if (!protocol::offers(protocol::ApiKey::api_versions, header.api_version)) {
        header.api_version = 0;
        answer(connection, header, protocol::unsupported_api_versions());
        return;
    }
    if (!protocol::decode_api_versions_request(request.body, header.api_version)) {
        drop_connection(connection);
        return;
    }
    answer(connection, header, protocol::offered_api_versions());
}

void Node::on_metadata(Time now, ConnectionId connection, const protocol::RequestFrame& request) {
    Result<protocol::MetadataRequest> const metadata =
        protocol::decode_metadata_request(request.body, request.header.api_version);
    if (!metadata) {
        drop_connection(connection);
        return;
    }
    protocol::MetadataResponse response;
    for (std::uint32_t broker = 1; broker <= topics_.brokers(); ++broker) {
        protocol::MetadataBroker& entry = response.brokers.add();
        entry.node_id = static_cast<std::int32_t>(broker);
        entry.host = config_.brokers[broker - 1].host;
        entry.port = config_.brokers[broker - 1].port;
    }
    std::string const cluster =
        fmt::format(FMT_COMPILE("{:016x}"), config_.identity.cluster.value());
    response.cluster_id = cluster;
    // Clients send administrative requests to the controller, and every broker carries those out.
    // This one is alive; of another one, that would be known an election timeout late.
    response.controller_id = static_cast<std::int32_t>(config_.identity.node.value());

    auto const describe = [&](std::string_view name, const TopicConfig* known) {
        protocol::MetadataTopic& topic = response.topics.add();
        topic.name = name;
        if (known == nullptr) {
            topic.error = KafkaError::unknown_topic_or_partition;
            return;
        }
        PartitionId const first = *topics_.find(name, 0);
        topic.is_internal = groups_ && first == groups_->partition;
        for (std::uint32_t i = 0; i < known->partitions; ++i) {
            PartitionId const id = first + i;
            const PartitionInfo& info = topics_.partition(id);
            protocol::MetadataPartition& partition = topic.partitions.add();
            partition.index = info.index;
            Leadership leadership = leadership_of(id, now);
            for (BrokerId const voter : in_sync_replicas(id, leadership, now)) {
                partition.isr_nodes.push_back(static_cast<std::int32_t>(voter.value()));
            }
            // As in Kafka, the preferred replica comes first.
            std::vector<BrokerId>& replicas = leadership.voters;
            if (!replicas.empty()) {
                auto const preferred =
                    std::find(replicas.begin(), replicas.end(), topics_.preferred(id, replicas));
                std::rotate(replicas.begin(), preferred, preferred + 1);
            }
            for (BrokerId const voter : replicas) {
                partition.replica_nodes.push_back(static_cast<std::int32_t>(voter.value()));
            }
            if (leadership.leader == BrokerId{}) {
                partition.error = KafkaError::leader_not_available;
            } else {
                partition.leader_id = static_cast<std::int32_t>(leadership.leader.value());
            }
        }
    };
    bool const lists_all =
        !metadata->topics || (request.header.api_version == 0 && metadata->topics->empty());
    response.topics.reserve(lists_all ? topics_.topics().size() : metadata->topics->size());
    if (lists_all) {
        for (const TopicConfig& topic : topics_.topics()) {
            if (const TopicConfig* const known = existing_topic(topic.name, now)) {
                describe(topic.name, known);
            }
        }
    } else {
        for (std::string_view const name : *metadata->topics) {
            describe(name, existing_topic(name, now));
        }
    }
    answer(connection, request.header, response);
}

void Node::on_init_producer_id(ConnectionId connection, const protocol::RequestFrame& request) {
    Result<protocol::InitProducerIdRequest> const init =
        protocol::decode_init_producer_id_request(request.body, request.header.api_version);
    if (!init) {
        drop_connection(connection);
        return;
    }
    protocol::InitProducerIdResponse response;
    // Returns an id that was never used before. A counter alone cannot do that: a disk that is
    // replaced, or reverts to an older state, repeats its count; the second producer with an id
    // would then have its first batches taken for duplicates of the first producer's, acknowledged
    // and dropped. So an id is 53 bits, which every client language can represent exactly, hashed
    // from disk, boot count, counter and the seed of this incarnation.
    // A broker without a replica has no boot count, and its seed has to do.
    const Replica* first = nullptr;
    for (const std::unique_ptr<Replica>& replica : replicas_) {
        if (replica) {
            first = replica.get();
            break;
        }
    }
    if (init->transactional_id) {
        response.error = KafkaError::invalid_request;
    } else if ((first != nullptr && !first->serving()) || state_ != NodeState::running) {
        // The code that Kafka's coordinator returns while it loads: clients wait and ask again.
        response.error = KafkaError::coordinator_load_in_progress;
    } else {
        ++producer_ids_;
        std::uint64_t id = fold64(config_.seed, config_.identity.disk.value());
        id = fold64(fold64(id, first != nullptr ? first->wal().boots() : 0), producer_ids_);
        response.producer_id = ProducerId{static_cast<std::int64_t>(id >> 11U)};
        response.producer_epoch = ProducerEpoch{0};
    }
    answer(connection, request.header, response);
}

}  // namespace broker
