// The assignors with which the leader of a group divides the partitions among its members.
#pragma once

#include "scenarios/src/format/run_config.h"
#include "sim/clients/group/consumer_protocol.h"

#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace brokersim {

/// Kafka's name of the assignor in a JoinGroup request.
[[nodiscard]] std::string_view protocol_name(Assignor assignor);
[[nodiscard]] std::optional<Assignor> assignor_named(std::string_view protocol);
/// An eager assignor that differs from this one.
[[nodiscard]] constexpr Assignor other_than(Assignor assignor) {
    return assignor == Assignor::range ? Assignor::round_robin : Assignor::range;
}

/// Gives each subscribed partition to at most one member; both maps are by member id. The
/// cooperative assignor leaves a partition out if it moves, since its owner must give it up first
/// (KIP-429).
[[nodiscard]] std::map<std::string, PartitionSet> assign(
    Assignor assignor, const std::map<std::string, Subscription>& members,
    const broker::Topics& topics);

}  // namespace brokersim
