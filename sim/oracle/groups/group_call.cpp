// Decodes a request, and finds the group and the member that it names.
#include "sim/oracle/groups/group_call.h"

#include "broker_core/base/check.h"

#include <fmt/core.h>

namespace brokersim {

namespace protocol = broker::protocol;

namespace {

/// Uses the one of `decoders` that is for the frame's API.
template <class... Message>
GroupCall::Request decode(const protocol::RequestFrame& frame,
                          broker::Result<Message> (*... decoders)(broker::ByteSpan, std::int16_t)) {
    std::optional<GroupCall::Request> request;
    auto const attempt = [&](protocol::ApiKey api, auto decoder) {
        if (static_cast<protocol::ApiKey>(frame.header.api_key) == api) {
            auto decoded = decoder(frame.body, frame.header.api_version);
            CHECK(decoded.has_value());
            request = std::move(*decoded);
        }
    };
    (attempt(Message::api, decoders), ...);
    return std::move(request).value();
}

}  // namespace

GroupCall::GroupCall(std::uint32_t receiver, const broker::RequestReceived& received)
    : node{receiver},
      connection{received.connection},
      host{received.client_host},
      payload{received.frame.begin(), received.frame.end()} {
    broker::Result<protocol::RequestFrame> const frame = protocol::decode_request_frame(payload);
    CHECK(frame.has_value());
    header = frame->header;
    request = decode(
        *frame, protocol::decode<protocol::FindCoordinatorRequest>,
        protocol::decode<protocol::JoinGroupRequest>, protocol::decode<protocol::SyncGroupRequest>,
        protocol::decode<protocol::HeartbeatRequest>, protocol::decode<protocol::LeaveGroupRequest>,
        protocol::decode<protocol::OffsetCommitRequest>,
        protocol::decode<protocol::OffsetFetchRequest>,
        protocol::decode<protocol::ListGroupsRequest>,
        protocol::decode<protocol::DescribeGroupsRequest>,
        protocol::decode<protocol::DeleteGroupsRequest>);
}

std::string_view GroupCall::group() const {
    return std::visit(
        [](const auto& message) {
            if constexpr (requires { message.group; }) {
                return message.group;
            }
            return std::string_view{};
        },
        request);
}

std::string_view GroupCall::member() const {
    return std::visit(
        [](const auto& message) {
            if constexpr (requires { message.member; }) {
                return message.member;
            }
            return std::string_view{};
        },
        request);
}

std::string GroupCall::answered() const {
    return fmt::format("n{} answered {} {} of {}", node, protocol::find_api(header.api_key)->name,
                       header.correlation_id, header.client_id.value_or("a client"));
}

std::vector<protocol::LeavingMember> leaving_members(const GroupCall& call) {
    const auto* const leave = call.as<protocol::LeaveGroupRequest>();
    if (leave == nullptr) {
        return {};
    }
    return leave->members.empty()
               ? std::vector<protocol::LeavingMember>{{.id = leave->member}}
               : std::vector<protocol::LeavingMember>{leave->members.begin(), leave->members.end()};
}

const MemberView* member_named(const protocol::LeavingMember& entry, const GroupView& group) {
    const MemberView* const member =
        entry.instance ? group.find_instance(entry.instance) : group.find(entry.id);
    return member != nullptr && (entry.id.empty() || entry.id == member->id) ? member : nullptr;
}

}  // namespace brokersim
