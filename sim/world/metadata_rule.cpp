// Compares the view of each broker with the leader's configuration.
#include "sim/world/metadata_rule.h"

#include "sim/clients/answer_parts.h"

#include <fmt/core.h>

#include <algorithm>

namespace brokersim {

std::string wrong_metadata(const Hosts& hosts, const Host& leader, broker::PartitionId partition,
                           Time now) {
    std::vector<broker::BrokerId> const voters =
        broker::raft::ids_of(leader.replica(partition)->raft().configuration().voters);
    auto const is_healed = [&](broker::BrokerId id) {
        const Host& host = hosts[id.value() - 1];
        return host.up() && !host.left_behind;
    };
    for (const Host& host : hosts) {
        if (!is_healed(broker::BrokerId{host.number})) {
            continue;
        }
        broker::Node::Placement const told =
            host.node()->placement_of(partition, host.clock.at(now).monotonic);
        if (told.leader.value() != leader.number) {
            return fmt::format("n{} does not name the leader n{}", host.number, leader.number);
        }
        if (told.voters != voters) {
            return fmt::format("n{} names the replicas {} instead of {}", host.number,
                               brokers_text(told.voters), brokers_text(voters));
        }
        for (broker::BrokerId const voter : voters) {
            if (is_healed(voter) && std::ranges::count(told.in_sync, voter) == 0) {
                return fmt::format("n{} does not name n{} as in sync", host.number, voter.value());
            }
        }
        if (!told.moves_to.empty() && std::ranges::all_of(told.moves_to, is_healed)) {
            return fmt::format("n{} lists a reassignment to {} that does not proceed", host.number,
                               brokers_text(told.moves_to));
        }
    }
    return {};
}

}  // namespace brokersim
