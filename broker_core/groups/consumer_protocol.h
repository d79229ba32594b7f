// Looks into the subscriptions and assignments of consumers, to tell whether a static member that
// returns needs a rebalance. Their bytes cannot tell: a consumer also states the partitions that it
// owns and the state of its assignor, and a new process has neither.
//
//   subscription := int16 version, [STRING topic], BYTES user data, from version 1 on [partitions]
//   assignment   := int16 version, [partitions], BYTES user data
//   partitions   := STRING topic, [int32 index]
//
// Later versions append fields. Source: Kafka's ConsumerProtocolSubscription and
// ConsumerProtocolAssignment; KIP-429 (cooperative rebalances).
#pragma once

#include "broker_core/groups/roster.h"

#include <string_view>
#include <vector>

namespace broker::groups {

/// Whether the sender of `request` can go on with the assignment of `former`: it subscribes to the
/// same topics, and the group does not wait for `former` to give up a partition. Groups of another
/// type than consumers, and malformed subscriptions, need equal bytes.
[[nodiscard]] bool may_take_over(std::string_view protocol_type, std::string_view protocol,
                                 const Member& former, const JoinRequest& request);

/// Whether `proposed` assigns a partition that none of the members has.
[[nodiscard]] bool adds_partitions(std::string_view protocol_type,
                                   const std::vector<Member>& members,
                                   const std::vector<Assignment>& proposed);

}  // namespace broker::groups
