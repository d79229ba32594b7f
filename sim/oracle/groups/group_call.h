// GroupCall: one request about consumer groups, as it reached a broker.
#pragma once

#include "broker_core/env/event.h"
#include "broker_core/protocol/frame.h"
#include "broker_core/protocol/group_admin.h"
#include "broker_core/protocol/group_membership.h"
#include "broker_core/protocol/group_offsets.h"
#include "sim/oracle/groups/group_view.h"

#include <compare>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

namespace brokersim {

/// The place that a request gets in the log of offsets, if its broker appends it. Coordinators
/// append requests as they arrive, and a later term follows an earlier one.
struct LogPlace {
    std::uint32_t losses = 0;  // legal losses of the log so far
    broker::Term term;
    std::uint64_t arrival = 0;

    friend auto operator<=>(const LogPlace&, const LogPlace&) = default;
};

struct GroupCall {
    using Request =
        std::variant<broker::protocol::FindCoordinatorRequest, broker::protocol::JoinGroupRequest,
                     broker::protocol::SyncGroupRequest, broker::protocol::HeartbeatRequest,
                     broker::protocol::LeaveGroupRequest, broker::protocol::OffsetCommitRequest,
                     broker::protocol::OffsetFetchRequest, broker::protocol::ListGroupsRequest,
                     broker::protocol::DescribeGroupsRequest,
                     broker::protocol::DeleteGroupsRequest>;

    /// Requires a well-formed request of these kinds.
    GroupCall(std::uint32_t receiver, const broker::RequestReceived& received);
    GroupCall(const GroupCall&) = delete;
    GroupCall& operator=(const GroupCall&) = delete;
    ~GroupCall() = default;

    /// nullptr if the request is of another kind.
    template <class Message>
    [[nodiscard]] const Message* as() const {
        return std::get_if<Message>(&request);
    }
    /// Empty for requests that name none or several.
    [[nodiscard]] std::string_view group() const;
    /// The member id; empty for requests that have none.
    [[nodiscard]] std::string_view member() const;
    /// For messages: "n2 answered OffsetCommit 17 of billing/1.1".
    [[nodiscard]] std::string answered() const;
    /// The views before and after the step in which the request arrived.
    [[nodiscard]] std::span<const std::shared_ptr<const CoordinatorView>> views_at_arrival() const {
        return std::span{views}.first(views_of_arrival);
    }

    std::uint32_t node;
    broker::ConnectionId connection;
    std::string host;
    broker::Bytes payload;  // the views in `header` and `request` refer to it
    broker::protocol::RequestHeader header;
    Request request;
    LogPlace place;
    broker::Term committed_term;   // of the last committed entry of the offsets, at the arrival
    broker::LogIndex first_entry;  // that the step of its arrival appended there; 0: none
    broker::Time arrived_at;       // by the broker's monotonic clock
    /// Each state of the broker from the arrival on.
    std::vector<std::shared_ptr<const CoordinatorView>> views;
    std::size_t views_of_arrival = 1;
    /// JoinGroup: whether it names an id that this coordinator has issued and must still know.
    bool names_pending_id = false;
    /// Whether a broker that has led the offsets has reached this one since the arrival.
    bool has_heard_leader = false;
};

/// The entries of a LeaveGroup request, in any version.
[[nodiscard]] std::vector<broker::protocol::LeavingMember> leaving_members(const GroupCall& call);
/// The member that an entry removes; nullptr: none.
[[nodiscard]] const MemberView* member_named(const broker::protocol::LeavingMember& entry,
                                             const GroupView& group);

}  // namespace brokersim
