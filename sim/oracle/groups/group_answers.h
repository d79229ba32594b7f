// Checks G6: whether an answer agrees with some state that its coordinator had between the request
// and the answer. Each function returns what is wrong with the answer; empty: nothing is.
//
// NOT_COORDINATOR and COORDINATOR_LOAD_IN_PROGRESS need a state in which the broker served no
// groups. COORDINATOR_NOT_AVAILABLE may end any request that waits for the log; G4 bounds that.
// No answer to a sound member may be one that real clients raise. An administrator's answer must
// not come from a coordinator whose successor had committed before the request arrived.
#pragma once

#include "sim/oracle/groups/group_call.h"

#include <string>

namespace brokersim {

[[nodiscard]] std::string wrong_in(const GroupCall& call,
                                   const broker::protocol::JoinGroupResponse& response,
                                   const broker::GroupTuning& tuning);
[[nodiscard]] std::string wrong_in(const GroupCall& call,
                                   const broker::protocol::SyncGroupResponse& response);
[[nodiscard]] std::string wrong_in(const GroupCall& call,
                                   const broker::protocol::HeartbeatResponse& response);
[[nodiscard]] std::string wrong_in(const GroupCall& call,
                                   const broker::protocol::LeaveGroupResponse& response);
/// G2 judges its success.
[[nodiscard]] std::string wrong_in(const GroupCall& call,
                                   const broker::protocol::OffsetCommitResponse& response,
                                   const broker::Topics& topics);
/// G3 judges its offsets.
[[nodiscard]] std::string wrong_in(const GroupCall& call,
                                   const broker::protocol::OffsetFetchResponse& response);
[[nodiscard]] std::string wrong_in(const GroupCall& call,
                                   const broker::protocol::ListGroupsResponse& response);
[[nodiscard]] std::string wrong_in(const GroupCall& call,
                                   const broker::protocol::DescribeGroupsResponse& response);
[[nodiscard]] std::string wrong_in(const GroupCall& call,
                                   const broker::protocol::DeleteGroupsResponse& response);

/// The outcome for entry `index` of leaving_members(), in any version.
[[nodiscard]] broker::protocol::KafkaError leave_error(
    const broker::protocol::LeaveGroupResponse& response, std::size_t index);

}  // namespace brokersim
