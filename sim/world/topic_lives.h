// TopicLives: the administrator who creates, deletes and changes partitions for the faults. It also
// tells the oracle, the clients and the history when a partition begins and ends (PartitionLife).
#pragma once

#include "faults/engine/reach.h"
#include "sim/oracle/oracle.h"

#include <cstdint>
#include <map>
#include <optional>
#include <string_view>
#include <vector>

namespace brokersim {

class Cluster;

class TopicLives final : public TopicControl, public AdminControl {
public:
    TopicLives(Oracle& oracle, Cluster& cluster);

    /// The existing partitions, without that of the committed offsets.
    [[nodiscard]] std::vector<std::uint32_t> user_partitions() const;

    /// Updates which partitions exist from the facts of the host's last step.
    void on_step(const Host& host);
    /// Notifies clients of deleted topics once the faults are over. Before that they find out by
    /// themselves.
    void notify_deletions();
    /// Repeats the requests to create and delete topics that some broker has not carried out yet.
    void repeat_requests();

    // TopicControl
    [[nodiscard]] const std::vector<std::uint32_t>& existing_partitions() const override {
        return existing_;
    }
    [[nodiscard]] std::vector<std::uint32_t> existing_topics() const override;
    [[nodiscard]] std::vector<std::uint32_t> partitions_of(std::uint32_t topic) const override;
    [[nodiscard]] std::optional<std::uint32_t> topic_named(std::string_view name) const override;
    bool create_partition(std::uint32_t host, std::uint32_t partition,
                          std::uint32_t element) override;
    bool administrate(const broker::AdminRequested& request) override;
    void give_up_deletion(std::uint32_t partition) override {
        oracle_.life(PartitionId{partition}).is_deletion_demanded = false;
    }
    bool force_members(std::uint32_t host, std::uint32_t partition,
                       const broker::ForceMembers& left, std::uint32_t element) override;
    [[nodiscard]] std::optional<ForcedOrder> replica_to_force(
        std::uint32_t partition) const override;

    // AdminControl: these go through the administrator's client.
    Reply reassign(const MoveOrder& order) override;
    void request(std::uint32_t element, std::uint32_t host, RequestWord word,
                 std::uint64_t seed) override;

private:
    /// Sends the request to this host. Returns whether its broker accepted it.
    bool ask(Host& host, const broker::AdminRequested& request);
    void on_created(broker::PartitionId partition);
    void on_deleted(broker::PartitionId partition);
    void note_revival(const Host& host, broker::PartitionId partition);

    struct Partition {
        bool was_forced = false;  // a forced reconfiguration came after its deletion
        bool deletion_accepted = false;
    };

    Oracle& oracle_;
    Hosts& hosts_;
    Cluster& cluster_;
    std::vector<std::uint32_t> existing_;  // ascending
    std::vector<Partition> partitions_;
    /// By request number: how often it was accepted.
    std::map<std::uint64_t, std::uint64_t> accepted_;
};

}  // namespace brokersim
