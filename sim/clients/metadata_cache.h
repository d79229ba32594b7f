// MetadataCache: what one client knows about the cluster: the leader of each partition that it
// uses, and which broker it asks next.
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/broker/topics.h"

#include <cstdint>
#include <optional>
#include <vector>

namespace brokersim {

using broker::ByteSpan;

/// Brokers are 0-based.
class MetadataCache {
public:
    MetadataCache(const broker::Topics& topics, std::uint32_t first_contact);

    /// The leader of a partition as last read from metadata; none: unknown.
    [[nodiscard]] std::optional<std::uint32_t> leader(std::uint32_t partition) const {
        return leaders_[partition];
    }
    [[nodiscard]] bool leads(std::uint32_t broker, std::uint32_t partition) const {
        const std::optional<std::uint32_t>& leader = leaders_[partition];
        return leader.has_value() && *leader == broker;
    }
    /// Call when a response or a timeout suggests that another broker may lead the partition.
    void forget_leader(std::uint32_t partition) {
        set(partition, in_use_[partition], std::nullopt);
    }
    /// Forgets all partitions' leaders that are this broker, after the connection to it broke.
    void forget_leader_at(std::uint32_t broker);
    /// Whether the leader of some partition in use is unknown.
    [[nodiscard]] bool lacks_leaders() const { return lacking_ > 0; }
    /// Fills in unknown leaders from a metadata response. Returns false if it cannot be decoded.
    bool read(ByteSpan body, std::int16_t version);
    /// Reads the contact's response, and moves on to the next broker unless all leaders are known.
    void on_answer(ByteSpan body, std::int16_t version);

    void use(std::uint32_t partition) { set(partition, true, leaders_[partition]); }
    void stop_using(std::uint32_t partition) { set(partition, false, std::nullopt); }

    /// The broker to ask about the cluster.
    [[nodiscard]] std::uint32_t contact() const { return contact_; }
    void set_contact(std::uint32_t broker) { contact_ = broker; }
    /// Moves on to the next broker, round robin.
    void next_contact();

private:
    void set(std::uint32_t partition, bool in_use, std::optional<std::uint32_t> leader);

    const broker::Topics& topics_;
    std::vector<std::optional<std::uint32_t>> leaders_;  // by partition
    std::vector<bool> in_use_;                           // by partition
    std::uint32_t lacking_ = 0;                          // partitions in use without a leader
    std::uint32_t contact_;
};

}  // namespace brokersim
