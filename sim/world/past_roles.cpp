// Follows the elections and commits that the nodes report.
#include "sim/world/past_roles.h"

#include <algorithm>
#include <utility>
#include <variant>

namespace brokersim {

void PastRoles::on_step(const Host& host, const broker::Event& event) {
    for (const broker::Fact& fact : host.node()->facts()) {
        OfPartition& past = partitions_[fact.partition.value()];
        if (fact.kind == broker::FactKind::became_leader) {
            past.may_lead |= 1U << host.index();
            past.highest_term = std::max(past.highest_term, fact.term);
            if (past.last_leader != host.index()) {
                past.former_leader = std::exchange(past.last_leader, host.index());
            }
        } else if (fact.kind == broker::FactKind::stepped_down) {
            past.may_lead &= ~(1U << host.index());
        } else if (fact.kind == broker::FactKind::committed) {
            const broker::Replica* const replica = host.node()->replica(fact.partition);
            if (replica != nullptr && replica->raft().is_leader()) {
                const auto* const from = std::get_if<broker::DatagramReceived>(&event);
                past.tiebreaker = (from == nullptr ? host.number : from->from.value()) - 1;
            }
        }
    }
}

void PastRoles::on_down(const Host& host) {
    for (OfPartition& past : partitions_) {
        past.may_lead &= ~(1U << host.index());
    }
}

}  // namespace brokersim
