// LiveTopics: the administrator of a live run. It reassigns partitions through the Kafka protocol;
// brokerd accepts no other request about topics.
#pragma once

#include "broker_core/broker/topics.h"
#include "sim/faults/admin_control.h"
#include "sim/faults/topic_control.h"
#include "sim/live/live_hosts.h"

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

namespace brokersim {

class LiveTopics final : public TopicControl, public AdminControl {
public:
    /// topics: all exist throughout the run. ports: the local brokers' own client ports, bypassing
    /// the proxies.
    LiveTopics(const broker::Topics& topics, std::vector<std::uint16_t> ports,
               const LiveHosts& hosts);

    const std::vector<std::uint32_t>& existing_partitions() const override { return existing_; }
    bool administrate(const broker::AdminRequested& request) override;
    Reply reassign(const MoveOrder& order) override;

    // Never called: playable.h drops the faults that need the following functions.
    std::vector<std::uint32_t> existing_topics() const override;
    std::vector<std::uint32_t> partitions_of(std::uint32_t topic) const override;
    std::optional<std::uint32_t> topic_named(std::string_view name) const override;
    bool create_partition(std::uint32_t host, std::uint32_t partition,
                          std::uint32_t element) override;
    bool force_members(std::uint32_t host, std::uint32_t partition,
                       const broker::ForceMembers& left, std::uint32_t element) override;
    void request(std::uint32_t element, std::uint32_t host, RequestWord word,
                 std::uint64_t seed) override;

private:
    const broker::Topics& topics_;
    std::vector<std::uint16_t> ports_;
    const LiveHosts& hosts_;
    std::vector<std::uint32_t> existing_;
};

}  // namespace brokersim
