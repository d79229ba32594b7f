// Fuzz target of the wire decoder: any frame a client can send, and what decodes encodes the same.
#include "broker_core/partition/record_batch.h"
#include "broker_core/protocol/api_versions.h"
#include "broker_core/protocol/describe_configs.h"
#include "broker_core/protocol/fetch.h"
#include "broker_core/protocol/frame.h"
#include "broker_core/protocol/group_admin.h"
#include "broker_core/protocol/group_membership.h"
#include "broker_core/protocol/group_offsets.h"
#include "broker_core/protocol/init_producer_id.h"
#include "broker_core/protocol/list_offsets.h"
#include "broker_core/protocol/metadata.h"
#include "broker_core/protocol/produce.h"
#include "broker_core/protocol/reassignments.h"
#include "broker_core/protocol/topic_admin.h"
#include "tests/fuzz/fuzz_target.h"

#include <cstdlib>

namespace broker::protocol {
namespace {

/// What was decoded must survive encoding: decoded again it is equal.
template <class Request, class Decode>
void round_trip(const RequestFrame& frame, const Request& request, Decode decode) {
    if (!request) {
        return;
    }
    Bytes body;
    encode(body, *request, frame.header.api_version);
    auto const again = decode(ByteSpan{body}, frame.header.api_version);
    if (!again || !(*again == *request)) {
        std::abort();
    }
}

void decode_one(const RequestFrame& frame) {
    std::int16_t const version = frame.header.api_version;
    switch (static_cast<ApiKey>(frame.header.api_key)) {
        case ApiKey::api_versions:
            round_trip(frame, decode<ApiVersionsRequest>(frame.body, version),
                       decode<ApiVersionsRequest>);
            break;
        case ApiKey::metadata:
            round_trip(frame, decode<MetadataRequest>(frame.body, version),
                       decode<MetadataRequest>);
            break;
        case ApiKey::produce: {
            auto const request = decode<ProduceRequest>(frame.body, version);
            round_trip(frame, request, decode<ProduceRequest>);
            for (std::size_t t = 0; request && t < request->topics.size(); ++t) {
                const ProduceTopic& topic = request->topics[t];
                for (std::size_t p = 0; p < topic.partitions.size(); ++p) {
                    (void)partition::validate_produced(topic.partitions[p].records, 1 << 20);
                }
            }
            break;
        }
        case ApiKey::fetch:
            round_trip(frame, decode<FetchRequest>(frame.body, version), decode<FetchRequest>);
            break;
        case ApiKey::list_offsets:
            round_trip(frame, decode<ListOffsetsRequest>(frame.body, version),
                       decode<ListOffsetsRequest>);
            break;
        case ApiKey::init_producer_id:
            round_trip(frame, decode<InitProducerIdRequest>(frame.body, version),
                       decode<InitProducerIdRequest>);
            break;
        case ApiKey::create_topics:
            round_trip(frame, decode<CreateTopicsRequest>(frame.body, version),
                       decode<CreateTopicsRequest>);
            break;
        case ApiKey::delete_topics:
            round_trip(frame, decode<DeleteTopicsRequest>(frame.body, version),
                       decode<DeleteTopicsRequest>);
            break;
        case ApiKey::create_partitions:
            round_trip(frame, decode<CreatePartitionsRequest>(frame.body, version),
                       decode<CreatePartitionsRequest>);
            break;
        case ApiKey::describe_configs:
            round_trip(frame, decode<DescribeConfigsRequest>(frame.body, version),
                       decode<DescribeConfigsRequest>);
            break;
        case ApiKey::alter_partition_reassignments:
            round_trip(frame, decode<AlterReassignmentsRequest>(frame.body, version),
                       decode<AlterReassignmentsRequest>);
            break;
        case ApiKey::list_partition_reassignments:
            round_trip(frame, decode<ListReassignmentsRequest>(frame.body, version),
                       decode<ListReassignmentsRequest>);
            break;
        case ApiKey::find_coordinator:
            round_trip(frame, decode<FindCoordinatorRequest>(frame.body, version),
                       decode<FindCoordinatorRequest>);
            break;
        case ApiKey::join_group:
            round_trip(frame, decode<JoinGroupRequest>(frame.body, version),
                       decode<JoinGroupRequest>);
            break;
        case ApiKey::sync_group:
            round_trip(frame, decode<SyncGroupRequest>(frame.body, version),
                       decode<SyncGroupRequest>);
            break;
        case ApiKey::heartbeat:
            round_trip(frame, decode<HeartbeatRequest>(frame.body, version),
                       decode<HeartbeatRequest>);
            break;
        case ApiKey::leave_group:
            round_trip(frame, decode<LeaveGroupRequest>(frame.body, version),
                       decode<LeaveGroupRequest>);
            break;
        case ApiKey::offset_commit:
            round_trip(frame, decode<OffsetCommitRequest>(frame.body, version),
                       decode<OffsetCommitRequest>);
            break;
        case ApiKey::offset_fetch:
            round_trip(frame, decode<OffsetFetchRequest>(frame.body, version),
                       decode<OffsetFetchRequest>);
            break;
        case ApiKey::describe_groups:
            round_trip(frame, decode<DescribeGroupsRequest>(frame.body, version),
                       decode<DescribeGroupsRequest>);
            break;
        case ApiKey::list_groups:
            round_trip(frame, decode<ListGroupsRequest>(frame.body, version),
                       decode<ListGroupsRequest>);
            break;
        case ApiKey::delete_groups:
            round_trip(frame, decode<DeleteGroupsRequest>(frame.body, version),
                       decode<DeleteGroupsRequest>);
            break;
    }
}

}  // namespace
}  // namespace broker::protocol

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace broker;
    ByteSpan const payload{reinterpret_cast<const std::byte*>(data), size};
    auto const frame = protocol::decode_request_frame(payload);
    if (frame && protocol::find_api(frame->header.api_key) != nullptr &&
        protocol::offers(static_cast<protocol::ApiKey>(frame->header.api_key),
                         frame->header.api_version)) {
        protocol::decode_one(*frame);
    }
    (void)protocol::next_frame(payload, 1 << 20);
    return 0;
}
