// FindCoordinator, DescribeGroups, ListGroups and DeleteGroups: the layouts of requests and
// responses.
#include "broker_core/protocol/group_admin.h"

#include "broker_core/protocol/codecs.h"

namespace broker::protocol {

template <class Codec>
static void layout(Codec& codec, typename Codec::template Ref<FindCoordinatorRequest> request,
                   std::int16_t version) {
    codec.string(request.key);
    if (version >= 1) {
        codec.field(request.key_type);
    }
}

template <class Codec>
static void layout(Codec& codec, typename Codec::template Ref<FindCoordinatorResponse> response,
                   std::int16_t version) {
    if (version >= 1) {
        codec.field(response.throttle_time_ms);
    }
    codec.field(response.error);
    if (version >= 1) {
        codec.nullable_string(response.error_message);
    }
    codec.field(response.node_id);
    codec.string(response.host);
    codec.field(response.port);
}

template <class Codec>
static void layout(Codec& codec, typename Codec::template Ref<DescribeGroupsRequest> request,
                   std::int16_t version) {
    codec.array(request.groups, [&](auto& group) { codec.string(group); });
    if (version >= 3) {
        codec.field(request.include_authorized_operations);
    }
}

template <class Codec>
static void layout(Codec& codec, typename Codec::template Ref<DescribeGroupsResponse> response,
                   std::int16_t version) {
    if (version >= 1) {
        codec.field(response.throttle_time_ms);
    }
    codec.array(response.groups, [&](auto& group) {
        codec.field(group.error);
        codec.string(group.group);
        codec.string(group.state);
        codec.string(group.protocol_type);
        codec.string(group.protocol);
        codec.array(group.members, [&](auto& member) {
            codec.string(member.id);
            if (version >= 4) {
                codec.nullable_string(member.instance);
            }
            codec.string(member.client_id);
            codec.string(member.client_host);
            codec.records(member.metadata);
            codec.records(member.assignment);
        });
        if (version >= 3) {
            codec.field(group.authorized_operations);
        }
    });
}

template <class Codec>
static void layout(Codec& /*codec*/, typename Codec::template Ref<ListGroupsRequest> /*request*/,
                   std::int16_t /*version*/) {}

template <class Codec>
static void layout(Codec& codec, typename Codec::template Ref<ListGroupsResponse> response,
                   std::int16_t version) {
    if (version >= 1) {
        codec.field(response.throttle_time_ms);
    }
    codec.field(response.error);
    codec.array(response.groups, [&](auto& group) {
        codec.string(group.group);
        codec.string(group.protocol_type);
    });
}

template <class Codec>
static void layout(Codec& codec, typename Codec::template Ref<DeleteGroupsRequest> request,
                   std::int16_t /*version*/) {
    codec.array(request.groups, [&](auto& group) { codec.string(group); });
}

template <class Codec>
static void layout(Codec& codec, typename Codec::template Ref<DeleteGroupsResponse> response,
                   std::int16_t /*version*/) {
    codec.field(response.throttle_time_ms);
    codec.array(response.groups, [&](auto& group) {
        codec.string(group.group);
        codec.field(group.error);
    });
}

INSTANTIATE_CODECS(FindCoordinator);
INSTANTIATE_CODECS(DescribeGroups);
INSTANTIATE_CODECS(ListGroups);
INSTANTIATE_CODECS(DeleteGroups);

}  // namespace broker::protocol
