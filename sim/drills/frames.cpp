// B13.layout: the broker writes and reads each offered version of each message as kafka-python
// does.
//
// Simulated clients share the broker's layouts, so a mistake in one would cancel out in every run.
// tests/clients/foreign_frames.py lets kafka-python write one message of each kind with the values
// below, which differ from field to field. A version leaves out the fields that it lacks.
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
#include "sim/drills/operator.h"

#include <fmt/format.h>

#include <algorithm>

namespace brokersim {
namespace foreign {

using namespace broker::protocol;
using broker::Offset;

/// A request and a response without their lengths, in hexadecimal digits.
struct Frames {
    std::int16_t key;
    std::int16_t version;
    std::string_view request;
    std::string_view response;
};

constexpr Frames all_frames[] = {
#include "sim/drills/foreign_frames.inc"
};

constexpr std::int32_t correlation_id = 7;
constexpr std::int32_t throttle = 11;
constexpr std::int32_t partition = 12;
constexpr std::int32_t timeout = 13;
constexpr Offset offset{14};
constexpr std::int64_t timestamp = 15;
constexpr Offset log_start{16};
constexpr std::int32_t epoch = 17;
constexpr std::int32_t node = 18;
constexpr std::int32_t port = 19;
constexpr std::int32_t generation = 20;
constexpr std::int32_t replica = 21;
constexpr std::int32_t session = 22;
constexpr std::int32_t max_bytes = 23;
constexpr broker::ProducerId producer{24};
constexpr KafkaError error = KafkaError::not_leader_or_follower;
constexpr IsolationLevel isolation = IsolationLevel::read_committed;

template <class Request, class Response>
void compare(Operator& op, const Request& request, const Response& response) {
    const OfferedApi& api = *find_api(static_cast<std::int16_t>(Request::api));
    for (std::int16_t version = api.version_min; version <= api.version_max; ++version) {
        const Frames* const frames = std::ranges::find_if(all_frames, [&](const Frames& each) {
            return ApiKey{each.key} == api.key && each.version == version;
        });
        auto const expect = [&](bool holds, std::string_view what) {
            op.expect(holds, "B13.layout",
                      holds ? "" : fmt::format("{} of {} v{}", what, api.name, version));
        };
        expect(frames != std::end(all_frames), "offers a layout that is not checked: that");
        auto const hex = [](const Bytes& frame) {
            return fmt::format("{:02x}",
                               fmt::join(frame.begin() + frame_length_size_bytes, frame.end(), ""));
        };
        Bytes asked;
        append_request(asked, {version, correlation_id, "client"}, request);
        expect(hex(asked) == frames->request, "has another layout for the request");
        Bytes answered;
        append_response(answered, correlation_id, response, version);
        expect(hex(answered) == frames->response, "has another layout for the response");

        auto const frame = decode_request_frame(ByteSpan{asked}.subspan(frame_length_size_bytes));
        auto const read = frame.and_then(
            [&](const RequestFrame& whole) { return decode<Request>(whole.body, version); });
        Bytes again;
        if (read) {
            const RequestHeader& header = frame->header;
            append_request(again, {header.api_version, header.correlation_id, header.client_id},
                           *read);
        }
        expect(again == asked, "misreads the request");
    }
}

void compare_records(Operator& op) {
    ByteSpan const records = broker::as_bytes("records");
    compare(op, ProduceRequest{"transaction", 1, timeout, {{"topic", {{partition, records}}}}},
            ProduceResponse{.topics = {{"topic",
                                        {{.index = partition,
                                          .error = error,
                                          .base_offset = offset,
                                          .log_append_time_ms = timestamp,
                                          .log_start_offset = log_start}}}},
                            .throttle_time_ms = throttle});
    compare(op,
            FetchRequest{.replica_id = replica,
                         .max_wait_ms = timeout,
                         .min_bytes = 31,
                         .max_bytes = max_bytes,
                         .isolation_level = isolation,
                         .session_id = session,
                         .session_epoch = 32,
                         .topics = {{"topic",
                                     {{.index = partition,
                                       .current_leader_epoch = epoch,
                                       .fetch_offset = offset,
                                       .log_start_offset = log_start,
                                       .max_bytes = max_bytes}}}},
                         .forgotten_topics = {{"topic", {partition}}},
                         .rack_id = "rack"},
            FetchResponse{.throttle_time_ms = throttle,
                          .error = error,
                          .session_id = session,
                          .topics = {{"topic",
                                      {{.index = partition,
                                        .error = error,
                                        .high_watermark = Offset{33},
                                        .last_stable_offset = Offset{34},
                                        .log_start_offset = log_start,
                                        .aborted_transactions = {{{producer, offset}}},
                                        .preferred_read_replica = replica,
                                        .records = records}}}}});
    compare(
        op, ListOffsetsRequest{replica, isolation, {{"topic", {{partition, timestamp, epoch}}}}},
        ListOffsetsResponse{throttle, {{"topic", {{partition, error, timestamp, offset, epoch}}}}});
    compare(op, InitProducerIdRequest{"transaction", timeout},
            InitProducerIdResponse{throttle, error, producer, broker::ProducerEpoch{epoch}});
}

void compare_groups(Operator& op) {
    ByteSpan const metadata = broker::as_bytes("metadata");
    ByteSpan const assignment = broker::as_bytes("assignment");
    compare(op, FindCoordinatorRequest{"group", 1},
            FindCoordinatorResponse{throttle, error, "message", node, "host", port});
    compare(op,
            JoinGroupRequest{.group = "group",
                             .session_timeout_ms = session,
                             .rebalance_timeout_ms = timeout,
                             .member = "member",
                             .protocol_type = "type",
                             .protocols = {{"protocol", metadata}},
                             .instance = "instance"},
            JoinGroupResponse{.throttle_time_ms = throttle,
                              .error = error,
                              .generation = generation,
                              .protocol = "protocol",
                              .leader = "leader",
                              .member = "member",
                              .members = {{"member", metadata, "instance"}}});
    compare(op, SyncGroupRequest{"group", generation, "member", {{"member", metadata}}, "instance"},
            SyncGroupResponse{throttle, error, assignment});
    compare(op, HeartbeatRequest{"group", generation, "member", "instance"},
            HeartbeatResponse{throttle, error});
    compare(op, LeaveGroupRequest{"group", "member", {{"member", "instance"}}},
            LeaveGroupResponse{throttle, error, {{"member", "instance", error}}});
    compare(op,
            OffsetCommitRequest{.group = "group",
                                .generation = generation,
                                .member = "member",
                                .retention_ms = timeout,
                                .topics = {{"topic", {{partition, offset, epoch, "metadata"}}}},
                                .instance = "instance"},
            OffsetCommitResponse{throttle, {{"topic", {{partition, error}}}}});
    compare(op, OffsetFetchRequest{"group", {{{"topic", {partition}}}}},
            OffsetFetchResponse{
                throttle, {{"topic", {{partition, offset, epoch, "metadata", error}}}}, error});
    DescribedMember const member{.id = "member",
                                 .client_id = "client",
                                 .client_host = "host",
                                 .metadata = metadata,
                                 .assignment = assignment,
                                 .instance = "instance"};
    compare(op, DescribeGroupsRequest{{"group"}, true},
            DescribeGroupsResponse{throttle,
                                   {{error, "group", "state", "type", "protocol", {member}, 8}}});
    compare(op, ListGroupsRequest{}, ListGroupsResponse{throttle, error, {{"group", "type"}}});
    compare(op, DeleteGroupsRequest{{"group"}}, DeleteGroupsResponse{throttle, {{"group", error}}});
}

void compare_administration(Operator& op) {
    compare(op, ApiVersionsRequest{"software", "version"},
            ApiVersionsResponse{error, {{31, 32, 33}}, throttle});
    MetadataPartition const named{error, partition, node, {replica}, {31}};
    compare(op, MetadataRequest{{{"topic"}}, true},
            MetadataResponse{throttle,
                             {{node, "host", port, "rack"}},
                             "cluster",
                             32,
                             {{error, "topic", true, {named}}}});
    List<TopicResult> const results{{"topic", error, "message"}};
    NewTopic const topic{"topic", 31, 32, {{partition, {replica}}}, {{"setting", "value"}}};
    compare(op, CreateTopicsRequest{{topic}, timeout, true},
            CreateTopicsResponse{throttle, results});
    compare(op, DeleteTopicsRequest{{"topic"}, timeout}, DeleteTopicsResponse{throttle, results});
    MorePartitions const more{"topic", 31, {{ReplicaAssignment{0, {replica}}}}};
    compare(op, CreatePartitionsRequest{{more}, timeout, true},
            CreatePartitionsResponse{throttle, results});
    DescribedSetting const setting{.name = "setting",
                                   .value = "value",
                                   .read_only = true,
                                   .is_default = false,
                                   .source = 5,
                                   .is_sensitive = false,
                                   .synonyms = {{"setting", "value", 5}}};
    compare(op, DescribeConfigsRequest{{{2, "topic", {{"setting"}}}}, true},
            DescribeConfigsResponse{throttle, {{error, "message", 2, "topic", {setting}}}});
    ReassignedPartition const moved{partition, List<std::int32_t>{replica}};
    compare(op, AlterReassignmentsRequest{timeout, true, {{"topic", {moved}}}},
            AlterReassignmentsResponse{
                throttle, true, error, "message", {{"topic", {{partition, error, "message"}}}}});
    OngoingReassignment const ongoing{partition, {replica}, {31}, {32}};
    compare(op, ListReassignmentsRequest{timeout, {{{"topic", {partition}}}}},
            ListReassignmentsResponse{throttle, error, "message", {{"topic", {ongoing}}}});
}

}  // namespace foreign

void compare_frames(Operator& op) {
    op.tell("the operator compares the broker's messages with those of kafka-python");
    foreign::compare_records(op);
    foreign::compare_groups(op);
    foreign::compare_administration(op);
}

}  // namespace brokersim
