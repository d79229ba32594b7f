// Who has answered a leader between two looks.
#include "sim/oracle/invariants/quorum_contact.h"

#include "sim/oracle/invariants/quorum.h"

#include <fmt/core.h>

#include <variant>

namespace brokersim {
namespace {

void hear(std::vector<broker::Member>& heard, const broker::Member& member) {
    if (!broker::raft::is_among(heard, member)) {
        heard.push_back(member);
    }
}

}  // namespace

void QuorumContact::on(const AnyReplyHandled& event) {
    const auto& [node, leader, reply, now] = event;
    broker::Member const from{reply.from, reply.from_disk};
    Period& period = periods_.at(node, leader.partition());
    hear(period.heard, from);
    on(LeaderStepped{node, leader});
    // The leader may have looked in this step, before it handled the answer.
    if (period.heard.empty()) {
        hear(period.heard, from);
    }
}

void QuorumContact::on(const StaleReply& event) {
    const auto& [node, leader, reply] = event;
    hear(periods_.at(node, leader.partition()).heard_late, {reply.from, reply.from_disk});
}

void QuorumContact::on(const LeaderStepped& event) {
    const auto& [node, leader] = event;
    const broker::raft::Raft& raft = leader.raft();
    const auto* const role = std::get_if<broker::raft::Leader>(&raft.role());
    if (role == nullptr || logs_.has_ended(leader.partition())) {
        return;
    }
    Period& period = periods_.at(node, leader.partition());
    const InfoLog& memory = logs_.memory(node, leader.partition());
    LogIndex const changed = memory.configuration_index(memory.last_index());
    bool const goes_on = period.term == raft.term() && period.changed == changed;
    if (goes_on && period.ends == role->peers().period_end()) {
        return;
    }
    if (goes_on && !period.excused) {
        check_heard(node, leader, period);
    }
    period.term = raft.term();
    period.ends = role->peers().period_end();
    period.changed = changed;
    period.excused = !goes_on;
    period.heard.clear();
    period.heard_late.clear();
}

void QuorumContact::check_heard(std::uint32_t node, const broker::Replica& leader,
                                const Period& period) {
    const broker::raft::Raft& raft = leader.raft();
    broker::Member const self{broker::BrokerId{node}, truth_.disk_of(node)};
    violations_.checked(Rule::r26);
    if (!has_quorum(raft.configuration(), [&](const broker::Member& member) {
            return member == self || broker::raft::is_among(period.heard, member);
        })) {
        bool const late_ones_suffice =
            has_quorum(raft.configuration(), [&](const broker::Member& member) {
                return member == self || broker::raft::is_among(period.heard, member) ||
                       broker::raft::is_among(period.heard_late, member);
            });
        violations_.by(Mechanisms{}.add_if(late_ones_suffice, Mechanism::reply_of_earlier_term));
        violations_.add("R26.contact", node, [&] {
            return fmt::format("n{} goes on leading {} in term {}, though no quorum answers it",
                               node, topics_.label(leader.partition()), raft.term().value());
        });
    }
}

}  // namespace brokersim
