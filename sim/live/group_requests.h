// Requests about consumer groups, over raw sockets. Each blocks for a few seconds at most.
#pragma once

#include "broker_core/broker/topics.h"
#include "sim/live/broker_socket.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace brokersim {

struct FoundCoordinator {
    std::optional<std::int32_t> id;  // of the broker
    std::string refusal;             // an error that is not retriable; empty: none
};

/// Returns nullopt if the broker does not answer.
std::optional<FoundCoordinator> find_coordinator(const BrokerSocket& broker,
                                                 const std::string& group);

enum class AdminOutcome : std::uint8_t {
    unanswered,  // the request may have taken effect
    unknown,     // the answer is an error that leaves that open, too
    refused,
    absent,  // there is no such group
    done,
};

AdminOutcome list_groups(const BrokerSocket& broker);
AdminOutcome describe_group(const BrokerSocket& coordinator, const std::string& group);
AdminOutcome delete_group(const BrokerSocket& coordinator, const std::string& group);
/// The committed offsets by partition id; -1: none. Returns nullopt unless the coordinator tells.
std::optional<std::vector<std::int64_t>> fetch_offsets(const BrokerSocket& coordinator,
                                                       const std::string& group,
                                                       const broker::Topics& topics);
/// Commits as a client outside the group. offsets: by partition id.
AdminOutcome set_offsets(const BrokerSocket& coordinator, const std::string& group,
                         const broker::Topics& topics, const std::vector<std::int64_t>& offsets);

}  // namespace brokersim
