// JoinGroup, SyncGroup, Heartbeat and LeaveGroup: the layouts of requests and responses.
#include "broker_core/protocol/group_membership.h"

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

Result<JoinGroupRequest> decode_join_group_request(ByteSpan body, std::int16_t version) {
    return decode_body<JoinGroupRequest>(body, version, "protocol: join group request");
}
Result<JoinGroupResponse> decode_join_group_response(ByteSpan body, std::int16_t version) {
    return decode_body<JoinGroupResponse>(body, version, "protocol: join group response");
}
void encode(Bytes& target, const JoinGroupRequest& request, std::int16_t version) {
    encode_body(target, request, version);
}
void encode(Bytes& target, const JoinGroupResponse& response, std::int16_t version) {
    encode_body(target, response, version);
}
Result<SyncGroupRequest> decode_sync_group_request(ByteSpan body, std::int16_t version) {
    return decode_body<SyncGroupRequest>(body, version, "protocol: sync group request");
}
Result<SyncGroupResponse> decode_sync_group_response(ByteSpan body, std::int16_t version) {
    return decode_body<SyncGroupResponse>(body, version, "protocol: sync group response");
}
void encode(Bytes& target, const SyncGroupRequest& request, std::int16_t version) {
    encode_body(target, request, version);
}
void encode(Bytes& target, const SyncGroupResponse& response, std::int16_t version) {
    encode_body(target, response, version);
}
Result<HeartbeatRequest> decode_heartbeat_request(ByteSpan body, std::int16_t version) {
    return decode_body<HeartbeatRequest>(body, version, "protocol: heartbeat request");
}
Result<HeartbeatResponse> decode_heartbeat_response(ByteSpan body, std::int16_t version) {
    return decode_body<HeartbeatResponse>(body, version, "protocol: heartbeat response");
}
void encode(Bytes& target, const HeartbeatRequest& request, std::int16_t version) {
    encode_body(target, request, version);
}
void encode(Bytes& target, const HeartbeatResponse& response, std::int16_t version) {
    encode_body(target, response, version);
}
Result<LeaveGroupRequest> decode_leave_group_request(ByteSpan body, std::int16_t version) {
    return decode_body<LeaveGroupRequest>(body, version, "protocol: leave group request");
}
Result<LeaveGroupResponse> decode_leave_group_response(ByteSpan body, std::int16_t version) {
    return decode_body<LeaveGroupResponse>(body, version, "protocol: leave group response");
}
void encode(Bytes& target, const LeaveGroupRequest& request, std::int16_t version) {
    encode_body(target, request, version);
}
void encode(Bytes& target, const LeaveGroupResponse& response, std::int16_t version) {
    encode_body(target, response, version);
}

}  // namespace broker::protocol
