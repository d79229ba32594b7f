// JoinGroup, SyncGroup, Heartbeat and LeaveGroup: the layouts of requests and responses.
#include "broker_core/protocol/group_membership.h"

#include "broker_core/protocol/codecs.h"

namespace broker::protocol {

template <class Codec>
static void layout(Codec& codec, typename Codec::template Ref<JoinGroupRequest> request,
                   std::int16_t version) {
    codec.string(request.group);
    codec.field(request.session_timeout_ms);
    if (version >= 1) {
        codec.field(request.rebalance_timeout_ms);
    }
    codec.string(request.member);
    if (version >= 5) {
        codec.nullable_string(request.instance);
    }
    codec.string(request.protocol_type);
    codec.array(request.protocols, [&](auto& protocol) {
        codec.string(protocol.name);
        codec.records(protocol.metadata);
    });
}

template <class Codec>
static void layout(Codec& codec, typename Codec::template Ref<JoinGroupResponse> response,
                   std::int16_t version) {
    if (version >= 2) {
        codec.field(response.throttle_time_ms);
    }
    codec.field(response.error);
    codec.field(response.generation);
    codec.string(response.protocol);
    codec.string(response.leader);
    codec.string(response.member);
    codec.array(response.members, [&](auto& member) {
        codec.string(member.id);
        if (version >= 5) {
            codec.nullable_string(member.instance);
        }
        codec.records(member.metadata);
    });
}

template <class Codec>
static void layout(Codec& codec, typename Codec::template Ref<SyncGroupRequest> request,
                   std::int16_t version) {
    codec.string(request.group);
    codec.field(request.generation);
    codec.string(request.member);
    if (version >= 3) {
        codec.nullable_string(request.instance);
    }
    codec.array(request.assignments, [&](auto& member) {
        codec.string(member.id);
        codec.records(member.assignment);
    });
}

template <class Codec>
static void layout(Codec& codec, typename Codec::template Ref<SyncGroupResponse> response,
                   std::int16_t version) {
    if (version >= 1) {
        codec.field(response.throttle_time_ms);
    }
    codec.field(response.error);
    codec.records(response.assignment);
}

template <class Codec>
static void layout(Codec& codec, typename Codec::template Ref<HeartbeatRequest> request,
                   std::int16_t version) {
    codec.string(request.group);
    codec.field(request.generation);
    codec.string(request.member);
    if (version >= 3) {
        codec.nullable_string(request.instance);
    }
}

template <class Codec>
static void layout(Codec& codec, typename Codec::template Ref<HeartbeatResponse> response,
                   std::int16_t version) {
    if (version >= 1) {
        codec.field(response.throttle_time_ms);
    }
    codec.field(response.error);
}

template <class Codec>
static void layout(Codec& codec, typename Codec::template Ref<LeaveGroupRequest> request,
                   std::int16_t version) {
    codec.string(request.group);
    if (version <= 2) {
        codec.string(request.member);
        return;
    }
    codec.array(request.members, [&](auto& member) {
        codec.string(member.id);
        codec.nullable_string(member.instance);
    });
}

template <class Codec>
static void layout(Codec& codec, typename Codec::template Ref<LeaveGroupResponse> response,
                   std::int16_t version) {
    if (version >= 1) {
        codec.field(response.throttle_time_ms);
    }
    codec.field(response.error);
    if (version >= 3) {
        codec.array(response.members, [&](auto& member) {
            codec.string(member.id);
            codec.nullable_string(member.instance);
            codec.field(member.error);
        });
    }
}

INSTANTIATE_CODECS(JoinGroup);
INSTANTIATE_CODECS(SyncGroup);
INSTANTIATE_CODECS(Heartbeat);
INSTANTIATE_CODECS(LeaveGroup);

}  // namespace broker::protocol
