// The administrator begins with a broker that is up, and names partitions that the broker leads.
#include "sim/world/administrator.h"

#include "sim/world/client_set.h"
#include "sim/world/cluster.h"
#include "sim/world/progress_rule.h"
#include "sim/world/topic_lives.h"

namespace brokersim {

AdminControl::Reply Administrator::reassign(const MoveOrder& order) {
    for (std::uint32_t i = 0; i < cluster_.brokers(); ++i) {
        const Host& host = cluster_[(order.element + i) % cluster_.brokers()];
        if (host.up() && !host.inbox.pauses.any()) {
            progress_.disturb(order.partition);
            clients_.admin()->reassign(order, host.index());
            return Reply::pending;
        }
    }
    return Reply::refused;
}

void Administrator::request(std::uint32_t element, std::uint32_t host, RequestWord word,
                            std::uint64_t seed) {
    // Only a leader looks into batches.
    std::vector<std::uint32_t> partitions = lives_.user_partitions();
    std::erase_if(partitions, [&](std::uint32_t id) { return cluster_.leader_of(id) != host; });
    if (partitions.empty()) {
        partitions = lives_.user_partitions();
    }
    broker::PartitionId const partition{partitions.empty() ? 0
                                                           : partitions[seed % partitions.size()]};
    clients_.admin()->request(element, host, word, partition, seed);
}

}  // namespace brokersim
