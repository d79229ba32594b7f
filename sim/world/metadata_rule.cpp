// Compares the view of each broker with the leader's configuration.
#include "sim/world/metadata_rule.h"

#include "sim/clients/answer_parts.h"
#include "sim/oracle/post_mortem/wrong_answer.h"

#include <fmt/core.h>

#include <algorithm>

namespace brokersim {

namespace {

bool is_healed(const Host& host) {
    return host.up() && !host.left_behind;
}

/// The first mistake in the view of one broker; empty: none.
std::string mistake_in(const broker::Node::Placement& told, const broker::Node::Placement& truth,
                       const Hosts& hosts) {
    if (told.leader != truth.leader) {
        return fmt::format("does not name the leader n{}", truth.leader.value());
    }
    if (told.voters != truth.voters) {
        return fmt::format("names the replicas {} instead of {}", brokers_text(told.voters),
                           brokers_text(truth.voters));
    }
    for (broker::BrokerId const voter : truth.in_sync) {
        if (std::ranges::count(told.in_sync, voter) == 0) {
            return fmt::format("does not name n{} as in sync", voter.value());
        }
    }
    bool const could_move =
        !told.moves_to.empty() && std::ranges::all_of(told.moves_to, [&](broker::BrokerId id) {
            return is_healed(hosts[id.value() - 1]);
        });
    return could_move ? fmt::format("lists a reassignment to {} that does not proceed",
                                    brokers_text(told.moves_to))
                      : "";
}

}  // namespace

std::optional<Stuck> wrong_metadata(const Hosts& hosts, const Host& leader,
                                    broker::PartitionId partition, const broker::Topics& topics,
                                    Time now) {
    broker::Node::Placement truth;
    truth.leader = broker::BrokerId{leader.number};
    truth.voters = broker::raft::ids_of(leader.replica(partition)->raft().configuration().voters);
    std::ranges::copy_if(truth.voters, std::back_inserter(truth.in_sync),
                         [&](broker::BrokerId id) { return is_healed(hosts[id.value() - 1]); });
    for (const Host& host : hosts) {
        if (!is_healed(host)) {
            continue;
        }
        broker::Node::Placement const told =
            host.node()->placement_of(partition, host.clock.at(now).monotonic);
        if (std::string const mistake = mistake_in(told, truth, hosts); !mistake.empty()) {
            return Stuck{
                .id = "L3",
                .text = fmt::format("in the metadata of {}, n{} {}", topics.label(partition),
                                    host.number, mistake),
                .partition = partition,
                .exhibit = {reports::Exhibit::Kind::answer,
                            fmt::format("n{} keeps answering", host.number),
                            {},
                            {{"request", fmt::format("{}, metadata", topics.label(partition))},
                             {"answer", placement_text(told)},
                             {"truth", placement_text(truth)}}}};
        }
    }
    return std::nullopt;
}

}  // namespace brokersim
