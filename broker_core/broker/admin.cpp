// The first requests of a client: versions and producer ids.
#include "broker_core/base/hash.h"
#include "broker_core/broker/node.h"
#include "broker_core/protocol/api_versions.h"
#include "broker_core/protocol/init_producer_id.h"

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
