// ResponseRules: each request gets one readable response that does not contradict itself. Checks
// B13.
#pragma once

#include "sim/oracle/invariants/checker.h"

namespace brokersim {

class ResponseRules : Checker {
public:
    using Checker::Checker;

    void on(const Answered& e) {
        using enum Answered::Flaw;
        std::int32_t const id = e.request.correlation_id;
        require("B13", e.flaw != out_of_order, e.node, "answered request {} out of order", id);
        require("B13", e.flaw != unreadable, e.node,
                "answered request {} with a response of another kind, or an unreadable one", id);
        require("B13.part", e.flaw != wrong_part, e.node,
                "answered request {} without a right part for each of its partitions", id);
    }

    void on(const PartAnswered& e) {
        if (e.error == broker::protocol::KafkaError::unknown_topic_or_partition) {
            const broker::Replica* const leader = e.steady_leader();
            require("B13.unknown", leader == nullptr || leader->records().ending(), e.node,
                    "leads {} and answered request {} as if it did not exist", e.model.name,
                    e.request.correlation_id);
        }
    }

    void on(const MetadataAnswered& e) {
        std::string_view const flaw = flaw_of(e.answer, e.named, e.node);
        require("B13.metadata", flaw.empty(), e.node, "names in its metadata for {}/{} {}",
                e.topic.name, e.named.index, flaw);
        // A stopping broker continues its step after it has answered.
        if (e.model != nullptr && e.request.arrived_at < violations_.now() &&
            e.broker.state() == broker::NodeState::running) {
            broker::BrokerId const told{static_cast<std::uint32_t>(std::max(e.named.leader_id, 0))};
            broker::BrokerId const known = e.broker.leader_of(e.model->id, e.now);
            require("B13.stale", told == known, e.node,
                    "tells a client that {} leads {}, but believes that {} does (n0: no broker)",
                    told, e.model->name, known);
        }
    }

    /// Names a contradiction within this node's answer, however stale it is; empty: none.
    static std::string_view flaw_of(const broker::protocol::MetadataResponse& answer,
                                    const broker::protocol::MetadataPartition& named,
                                    std::uint32_t node) {
        bool const has_leader = named.error == broker::protocol::KafkaError::none;
        for (std::int32_t const in_sync : named.isr_nodes) {
            if (std::ranges::count(named.replica_nodes, in_sync) == 0) {
                return "an in-sync replica that is no replica";
            }
            if (!has_leader && std::cmp_not_equal(in_sync, node)) {
                return "another broker as in sync, without a leader that could know";
            }
        }
        auto const is_leader = [&](const broker::protocol::MetadataBroker& listed) {
            return listed.node_id == named.leader_id && !listed.host.empty() && listed.port > 0;
        };
        if (has_leader && std::ranges::none_of(answer.brokers, is_leader)) {
            return "a leader without its address";
        }
        return has_leader && named.replica_nodes.empty() ? "a leader and no replicas" : "";
    }
};

}  // namespace brokersim
