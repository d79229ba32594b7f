// TopicControl: the requests that only a simulation can make, and which topics exist.
#pragma once

#include "broker_core/env/admin_request.h"

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

namespace brokersim {

/// The broker on which an operator runs `brokerd --force-leader`, and the term that the operator
/// passes to it.
struct ForcedOrder {
    std::uint32_t host = 0;
    broker::Term highest_term;  // the highest term of any replica

    friend bool operator==(const ForcedOrder&, const ForcedOrder&) = default;
};

class TopicControl {
public:
    TopicControl() = default;
    TopicControl(const TopicControl&) = delete;
    TopicControl& operator=(const TopicControl&) = delete;
    virtual ~TopicControl() = default;

    /// Partitions that exist now, ascending; some are created during the run.
    [[nodiscard]] virtual const std::vector<std::uint32_t>& existing_partitions() const = 0;
    /// Topics of which some partition exists, ascending.
    [[nodiscard]] virtual std::vector<std::uint32_t> existing_topics() const = 0;
    /// The partitions of a topic, including those that do not exist now.
    [[nodiscard]] virtual std::vector<std::uint32_t> partitions_of(std::uint32_t topic) const = 0;
    /// The first existing topic with this name. "orders" also matches "orders#2", a topic that was
    /// created again under that name.
    [[nodiscard]] virtual std::optional<std::uint32_t> topic_named(std::string_view name) const = 0;

    /// Asks a broker to create a partition that it does not hold. Returns whether it accepted.
    virtual bool create_partition(std::uint32_t host, std::uint32_t partition,
                                  std::uint32_t element) = 0;
    /// Sends an admin request to the partition's leader, bypassing the Kafka protocol. Returns
    /// whether the broker accepted it.
    virtual bool administrate(const broker::AdminRequested& request) = 0;
    /// Records that an accepted deletion will not be retried, so the partition may survive.
    virtual void give_up_deletion(std::uint32_t partition) { (void)partition; }
    /// Forced reconfiguration: tells a broker that `left` are the only remaining voters. Returns
    /// whether it accepted.
    virtual bool force_members(std::uint32_t host, std::uint32_t partition,
                               const broker::ForceMembers& left, std::uint32_t element) = 0;
    /// The host that an operator would force to lead; none unless the majority is lost.
    [[nodiscard]] virtual std::optional<ForcedOrder> replica_to_force(
        std::uint32_t partition) const {
        (void)partition;
        return std::nullopt;
    }
};

}  // namespace brokersim
