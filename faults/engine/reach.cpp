// Lists the members of a partition, and maps the names that scenarios give to consumer groups and
// their members to their numbers in a run.
#include "faults/engine/reach.h"

#include "broker_core/base/check.h"
#include "scenarios/src/format/run_config.h"
#include "scenarios/src/format/targets.h"

#include <algorithm>
#include <set>
#include <stdexcept>

namespace brokersim {

void unsupported() {
    throw std::logic_error{"a run plays a fault that only another kind of run can play"};
}

std::vector<broker::Member> ReplicaSet::all() const {
    std::set<broker::Member> members{voters.begin(), voters.end()};
    members.insert_range(outgoing);
    members.insert_range(learners);
    return {members.begin(), members.end()};
}

std::optional<std::uint32_t> MemberControl::coordinator_of(std::uint32_t /*group*/,
                                                           const ClusterView& cluster) const {
    return cluster.leader_of(offsets_partition());
}

std::uint32_t MemberControl::group_count() const {
    return static_cast<std::uint32_t>(run_.groups.size());
}

std::optional<std::uint32_t> MemberControl::group_named(std::string_view name) const {
    auto const found = std::ranges::find(run_.groups, name, &GroupConfig::name);
    if (found == run_.groups.end()) {
        return std::nullopt;
    }
    return static_cast<std::uint32_t>(found - run_.groups.begin());
}

std::vector<std::uint32_t> MemberControl::candidates(const Target& target,
                                                     MemberPhase phase) const {
    if (target.kind == TargetKind::client) {
        auto const member = static_cast<std::uint32_t>(run_.members.size()) + target.number - 1;
        return is_in(member, phase) ? std::vector{member} : std::vector<std::uint32_t>{};
    }
    std::vector<std::uint32_t> found;
    std::optional<std::uint32_t> const group = group_named(target.id);
    for (std::uint32_t member = 0; member < run_.members.size(); ++member) {
        if (run_.members[member].group == group &&
            (target.number == 0 || target.number == member / group_count() + 1) &&
            is_in(member, phase)) {
            found.push_back(member);
        }
    }
    return found;
}

Target MemberControl::target_of(std::uint32_t member) const {
    if (member >= run_.members.size()) {
        std::uint32_t const number = client_of(member) + 1;
        return {.kind = TargetKind::client,
                .number = number,
                .text = "client(p" + std::to_string(number) + ")"};
    }
    return group_target(TargetKind::member, run_.groups[run_.members[member].group].name,
                        member / group_count() + 1);
}

std::uint32_t MemberControl::client_of(std::uint32_t member) const {
    auto const members = static_cast<std::uint32_t>(run_.members.size());
    return member >= members
               ? member - members
               : static_cast<std::uint32_t>(run_.producers.size()) + run_.consumers + member;
}

std::uint32_t MemberControl::offsets_partition() const {
    CHECK(run_.offsets_partition.has_value());
    return *run_.offsets_partition;
}

}  // namespace brokersim
