// Decodes a message as the type of its API, and writes its members.
#include "sim/inspect/wire_text.h"

#include "broker_core/protocol/api_versions.h"
#include "broker_core/protocol/describe_configs.h"
#include "broker_core/protocol/fetch.h"
#include "broker_core/protocol/group_admin.h"
#include "broker_core/protocol/group_membership.h"
#include "broker_core/protocol/group_offsets.h"
#include "broker_core/protocol/init_producer_id.h"
#include "broker_core/protocol/list_offsets.h"
#include "broker_core/protocol/metadata.h"
#include "broker_core/protocol/produce.h"
#include "broker_core/protocol/reassignments.h"
#include "broker_core/protocol/topic_admin.h"
#include "sim/engine/fields.h"

#include <tuple>

namespace brokersim {
namespace {

using namespace broker::protocol;

using Requests =
    std::tuple<ApiVersionsRequest, DescribeConfigsRequest, FetchRequest, FindCoordinatorRequest,
               DescribeGroupsRequest, ListGroupsRequest, DeleteGroupsRequest, JoinGroupRequest,
               SyncGroupRequest, HeartbeatRequest, LeaveGroupRequest, OffsetCommitRequest,
               OffsetFetchRequest, InitProducerIdRequest, ListOffsetsRequest, MetadataRequest,
               ProduceRequest, AlterReassignmentsRequest, ListReassignmentsRequest,
               CreateTopicsRequest, DeleteTopicsRequest, CreatePartitionsRequest>;
using Responses =
    std::tuple<ApiVersionsResponse, DescribeConfigsResponse, FetchResponse, FindCoordinatorResponse,
               DescribeGroupsResponse, ListGroupsResponse, DeleteGroupsResponse, JoinGroupResponse,
               SyncGroupResponse, HeartbeatResponse, LeaveGroupResponse, OffsetCommitResponse,
               OffsetFetchResponse, InitProducerIdResponse, ListOffsetsResponse, MetadataResponse,
               ProduceResponse, AlterReassignmentsResponse, ListReassignmentsResponse,
               CreateTopicsResponse, DeleteTopicsResponse, CreatePartitionsResponse>;

template <class... Messages>
std::string text_of(std::type_identity<std::tuple<Messages...>> /*of*/, std::int16_t api,
                    std::int16_t version, std::int32_t correlation_id, broker::ByteSpan body) {
    const OfferedApi* const offered = find_api(api);
    std::string content = fmt::format("of {} bytes", body.size());
    auto const read = [&]<class Message>(std::type_identity<Message>) {
        if (std::to_underlying(Message::api) != api || offered == nullptr ||
            version < offered->version_min || version > offered->version_max) {
            return;
        }
        if (broker::Result<Message> const message = decode<Message>(body, version)) {
            fields::follows_views = true;
            content = "{" + fields::text_of(*message) + "}";
            fields::follows_views = false;
        }
    };
    (read(std::type_identity<Messages>{}), ...);
    return fmt::format("{} {} {}", offered == nullptr ? "an unknown API" : offered->name,
                       correlation_id, content);
}

}  // namespace

std::string request_text(const RequestFrame& request) {
    const RequestHeader& header = request.header;
    return text_of(std::type_identity<Requests>{}, header.api_key, header.api_version,
                   header.correlation_id, request.body);
}

std::string response_text(std::int16_t api, std::int16_t version, broker::ByteSpan payload) {
    broker::Result<ResponseFrame> const frame = decode_response_frame(payload);
    return frame ? text_of(std::type_identity<Responses>{}, api, version, frame->correlation_id,
                           frame->body)
                 : "no response";
}

}  // namespace brokersim
