// Who has answered a leader between two looks.
#include "sim/oracle/invariants/quorum_contact.h"

#include "sim/oracle/invariants/quorum.h"

#include <fmt/core.h>

#include <variant>

namespace brokersim {

void QuorumContact::Period::hear(const broker::Member& member) {
    if (!broker::raft::is_among(heard, member)) {
        heard.push_back(member);
    }
}

void QuorumContact::on_answer(std::uint32_t node, const broker::Replica& leader,
                              const broker::Member& from) {
    Period& period = periods_.at(node, leader.partition());
    period.hear(from);
    on_step(node, leader);
    period.hear(from);  // the leader may have looked in this step, before it handled the answer
}

void QuorumContact::on_step(std::uint32_t node, const broker::Replica& leader) {
    const broker::raft::Raft& raft = leader.raft();
    const auto* const role = std::get_if<broker::raft::Leader>(&raft.role());
    if (role == nullptr || logs_.has_ended(leader.partition())) {
        return;
    }
    Period& period = periods_.at(node, leader.partition());
    const InfoLog& memory = logs_.memory(node, leader.partition());
    LogIndex const changed = memory.configuration_index(memory.last_index());
    bool const goes_on = period.term == raft.term() && period.changed == changed;
    if (goes_on && period.ends == role->quorum_check) {
        return;
    }
    if (goes_on && !period.excused) {
        broker::Member const self{broker::BrokerId{node}, truth_.disk_of(node)};
        violations_.checked(Rule::r26);
        if (!has_quorum(raft.configuration(), [&](const broker::Member& member) {
                return member == self || broker::raft::is_among(period.heard, member);
            })) {
            violations_.add("R26.contact", node, [&] {
                return fmt::format("n{} goes on leading {} in term {}, though no quorum answers it",
                                   node, topics_.label(leader.partition()), raft.term().value());
            });
        }
    }
    period = Period{raft.term(), role->quorum_check, changed, !goes_on, {}};
}

}  // namespace brokersim
