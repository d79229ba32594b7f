// Compares the parts of a metadata response with each other, and with its broker.
#include "sim/oracle/invariants/metadata_answers.h"

#include <fmt/core.h>

#include <algorithm>

namespace brokersim {

const char* metadata_flaw(const broker::protocol::MetadataResponse& answer,
                          const broker::protocol::MetadataPartition& named, std::int32_t broker) {
    bool const has_leader = named.error == broker::protocol::KafkaError::none;
    for (std::int32_t const in_sync : named.isr_nodes) {
        if (std::ranges::count(named.replica_nodes, in_sync) == 0) {
            return "an in-sync replica that is no replica";
        }
        if (!has_leader && in_sync != broker) {
            return "another broker as in sync, without a leader that could know";
        }
    }
    auto const is_leader = [&](const broker::protocol::MetadataBroker& listed) {
        return listed.node_id == named.leader_id && !listed.host.empty() && listed.port > 0;
    };
    if (has_leader && std::ranges::none_of(answer.brokers, is_leader)) {
        return "a leader without its address";
    }
    return has_leader && named.replica_nodes.empty() ? "a leader and no replicas" : nullptr;
}

void MetadataAnswers::on(const MetadataAnswered& event) {
    const auto& [node, broker, request, answer, topic, named, partition, now] = event;
    if (const char* const flaw = metadata_flaw(answer, named, static_cast<std::int32_t>(node))) {
        violations_.add("B13.metadata", node, [&] {
            return fmt::format("the metadata of n{} for {}/{} names {}", node, topic.name,
                               named.index, flaw);
        });
    }
    // A stopping broker continues its step after it has answered.
    if (partition && request.arrived_at < violations_.now() &&
        broker.state() == broker::NodeState::running) {
        check_named_leader(node, *partition, named.leader_id, broker.leader_of(*partition, now));
    }
}

void MetadataAnswers::check_named_leader(std::uint32_t node, PartitionId partition,
                                         std::int32_t named, broker::BrokerId known) {
    broker::BrokerId const told{static_cast<std::uint32_t>(std::max(named, 0))};
    violations_.checked(Rule::b13);
    if (told == known) {
        return;
    }
    violations_.add("B13.stale", node, [&] {
        auto const text_of = [](broker::BrokerId id) {
            return id == broker::BrokerId{} ? "no broker" : fmt::format("n{}", id.value());
        };
        return fmt::format("n{} tells a client that {} leads {}, but believes that {} does", node,
                           text_of(told), topics_.label(partition), text_of(known));
    });
}

}  // namespace brokersim
