// Changes of members, one at a time.
#include "sim/oracle/invariants/membership_rules.h"

#include <fmt/core.h>

#include <algorithm>

namespace brokersim {

MembershipRules::MembershipRules(const Evidence& evidence)
    : Checker{evidence}, members_{topics_}, forced_(topics_.partitions().size()) {}

void MembershipRules::on_forced(PartitionId partition, const std::vector<broker::Member>& left) {
    forced_[partition.value()].push_back(left);
    logs_.go_on(partition);
}

bool MembershipRules::was_forced(PartitionId partition,
                                 const broker::raft::Configuration& members) const {
    const auto& forced = forced_[partition.value()];
    return !members.joint() && members.learners.empty() &&
           std::find(forced.begin(), forced.end(), members.voters) != forced.end();
}

void MembershipRules::on_change(std::uint32_t node, const broker::Replica& current,
                                const broker::raft::Entry& entry) {
    auto const next = broker::raft::decode_configuration(entry.payload);
    if (!next) {
        return;  // another kind of control entry
    }
    PartitionId const partition = current.partition();
    const InfoLog& memory = logs_.memory(node, partition);
    LogIndex const last = memory.last_index();
    for (const broker::Member& member : next->members()) {
        if (next->is_voter(member)) {
            logs_.name_voter(partition, member, last.next());
        }
    }
    const broker::raft::Configuration& before = members_.at(partition, memory, last);
    violations_.checked(Rule::r21);
    if (was_forced(partition, *next)) {
        return;
    }
    // By the leader's own word, which R7 checks in the same step.
    if (memory.configuration_index(last) > current.raft().commit()) {
        violations_.add("R21.uncommitted", node, [&] {
            return fmt::format(
                "n{} changes the members of {} at index {} before the change at {} "
                "is committed",
                node, topics_.label(partition), last.value() + 1,
                memory.configuration_index(last).value());
        });
    }
    bool const enters = next->joint() && !before.joint() && next->outgoing == before.voters;
    bool const leaves = before.joint() && !next->joint() && next->voters == before.voters;
    bool const learners_only = !before.joint() && !next->joint() && next->voters == before.voters;
    if (!enters && !leaves && !learners_only) {
        violations_.add("R21.quorum", node, [&] {
            return fmt::format(
                "n{} changes the members of {} at index {} to a set that may decide "
                "without the one before",
                node, topics_.label(partition), last.value() + 1);
        });
    }
}

void MembershipRules::check_current(std::uint32_t node, const broker::Replica& current) {
    PartitionId const partition = current.partition();
    const InfoLog& memory = logs_.memory(node, partition);
    const broker::raft::Configuration& used = current.raft().configuration();
    violations_.checked(Rule::r21);
    if (used != members_.at(partition, memory, memory.last_index()) &&
        !was_forced(partition, used)) {
        violations_.add("R21.in_force", node, [&] {
            return fmt::format("n{} uses other members of {} than the last ones in its log, at {}",
                               node, topics_.label(partition),
                               memory.configuration_index(memory.last_index()).value());
        });
    }
}

}  // namespace brokersim
