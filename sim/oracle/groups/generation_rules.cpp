// Follows the generations and members of each group from coordinator to coordinator.
#include "sim/oracle/groups/generation_rules.h"

#include "sim/clients/group/consumer_protocol.h"

#include <fmt/core.h>

#include <algorithm>

namespace brokersim {

namespace protocol = broker::protocol;
using protocol::KafkaError;

KafkaError commit_refusal(const GroupView& group, const protocol::OffsetCommitRequest& commit) {
    if (commit.generation < 0 && group.members.empty()) {
        return KafkaError::none;
    }
    KafkaError const error = group.refusal(commit.member, commit.instance, commit.generation);
    return error == KafkaError::none && group.state == GroupState::completing
               ? KafkaError::rebalance_in_progress
               : error;
}

// ---------------------------------------------------------------------------------------------
// The coordinators' states

void GenerationRules::on_resumed(std::uint32_t node, const CoordinatorView& view,
                                 const LogPlace& place) {
    for (auto& [name, group] : groups_) {
        violations_.checked(Rule::g2);
        check_resumed(node, place.term, name, view.group(name));
        if (view.group(name).members.empty() && !commits_.has_offsets(name, place)) {
            group.may_restart = std::max(group.may_restart, place);
        }
    }
}

void GenerationRules::check_resumed(std::uint32_t node, broker::Term term, const std::string& name,
                                    const GroupView& view) {
    const Group& group = group_named(name);
    // A broker that loads slowly may be deposed already, so later terms do not count.
    auto const is_earlier = [term](std::optional<broker::Term> told) {
        return told && told < term;
    };
    for (const MemberView& member : view.members) {
        auto const known = group.members.find(member.id);
        if (known != group.members.end() && is_earlier(known->second.former_since)) {
            require("G2.revived", false, node, "resumed group {} with its former member {}", name,
                    member.id);
        }
    }
    for (const auto& [number, generation] : group.generations) {
        if (view.members.empty() || !is_earlier(generation.told_in)) {
            continue;
        }
        if (number > view.generation) {
            require("G2.revived", false, node,
                    "resumed generation {} of group {}, whose members know generation {}",
                    view.generation, name, number);
        }
        for (const MemberView& member : view.members) {
            auto const told = generation.assignments.find(member.instance.value_or(member.id));
            if (number == view.generation && view.state == GroupState::stable &&
                told != generation.assignments.end() && told->second != member.assignment) {
                require("G1.assignment", false, node,
                        "resumed group {} with another assignment for {}", name, member.id);
            }
        }
    }
}

void GenerationRules::on_change(std::uint32_t node, const LogPlace& place, const std::string& name,
                                const GroupView& before, const GroupView& after,
                                const GroupCall* call) {
    Group& group = group_named(name);
    for (const MemberView& member : after.members) {
        group.members.try_emplace(member.id, Member{place, member.instance});
    }
    if (after.members.empty() && !commits_.has_offsets(name, place)) {
        group.may_restart = std::max(group.may_restart, place);
    }
    if (after.is_formed() && (!before.is_formed() || before.generation != after.generation)) {
        check_number(node, place, name, after.generation);
    }
    if (after.state == GroupState::stable) {
        check_assignments(node, name, before, after, call);
    }
}

void GenerationRules::check_number(std::uint32_t node, const LogPlace& place,
                                   const std::string& name, std::int32_t number) {
    Group& group = group_named(name);
    violations_.checked(Rule::g1);
    for (auto at = group.generations.lower_bound(number); at != group.generations.end(); ++at) {
        const Generation& other = at->second;
        if (other.formed > place) {
            return;  // this broker is deposed, and cannot store the number
        }
        if (other.told_in && group.may_restart < other.formed) {
            require("G1.repeated", false, node,
                    "began generation {} of group {}, which has been in generation {}", number,
                    name, at->first);
        }
    }
    group.generations.erase(group.generations.lower_bound(number), group.generations.end());
    group.generations[number].formed = place;
}

void GenerationRules::check_assignments(std::uint32_t node, const std::string& name,
                                        const GroupView& before, const GroupView& after,
                                        const GroupCall* call) {
    const auto* const sync = call != nullptr ? call->as<protocol::SyncGroupRequest>() : nullptr;
    bool const is_assigned = sync != nullptr && sync->group == name && sync->member == after.leader;
    violations_.checked(Rule::g1);
    for (const MemberView& member : after.members) {
        std::optional<broker::ByteSpan> expected;
        if (before.state == GroupState::stable) {
            const MemberView* const old =
                member.instance ? before.find_instance(member.instance) : before.find(member.id);
            expected = old != nullptr ? old->assignment : member.assignment;
        } else if (is_assigned) {
            const auto* const sent =
                std::ranges::find(sync->assignments, member.id, &protocol::AssignedMember::id);
            expected = sent != sync->assignments.end() ? sent->assignment : broker::ByteSpan{};
        }
        if (!expected || !std::ranges::equal(*expected, member.assignment)) {
            require("G1.assignment", false, node,
                    "holds an assignment for {} in generation {} of group {} that the leader "
                    "has not sent",
                    member.id, after.generation, name);
        }
    }
}

// ---------------------------------------------------------------------------------------------
// Their answers

GenerationRules::Generation* GenerationRules::generation_of(const GroupCall& call,
                                                            std::int32_t number,
                                                            std::string_view member) {
    Group& group = group_named(call.group());
    auto const at = group.generations.find(number);
    auto const known = group.members.find(member);
    bool const is_outdated =
        at == group.generations.end() || known == group.members.end() ||
        call.place.term < at->second.formed.term ||
        (known->second.since < group.may_restart && group.may_restart < at->second.formed &&
         call.place < at->second.formed);
    return is_outdated ? nullptr : &at->second;
}

void GenerationRules::on_joined(const GroupCall& call,
                                const protocol::JoinGroupResponse& response) {
    if (Generation* const generation = generation_of(call, response.generation, response.member)) {
        generation->told_in =
            std::min(generation->told_in.value_or(call.place.term), call.place.term);
    }
    Group& group = group_named(call.group());
    auto const own = group.members.find(response.member);
    if (own == group.members.end() || !own->second.instance) {
        return;
    }
    for (auto& [id, other] : group.members) {
        if (other.instance == own->second.instance && other.since < own->second.since) {
            other.former_since = other.former_since.value_or(call.place.term);
        }
    }
}

void GenerationRules::on_synced(const GroupCall& call, broker::ByteSpan assignment) {
    const auto& sync = std::get<protocol::SyncGroupRequest>(call.request);
    Generation* const generation = generation_of(call, sync.generation, sync.member);
    if (generation == nullptr) {
        return;
    }
    // A static member that returns is the same owner under a new id.
    std::string const owner{sync.instance.value_or(sync.member)};
    generation->assignments.try_emplace(owner, assignment.begin(), assignment.end());
    violations_.checked(Rule::g1);
    for (std::uint32_t const partition : decode_assignment(assignment, topics_)) {
        const std::string& first = generation->owners.try_emplace(partition, owner).first->second;
        if (first != owner) {
            violations_.add("G1.owners", call.node, [&] {
                return fmt::format("{} with {}, which {} owns in generation {} of group {}",
                                   call.answered(), topics_.label(PartitionId{partition}), first,
                                   sync.generation, sync.group);
            });
        }
    }
}

void GenerationRules::on_left(const GroupCall& call, const protocol::LeavingMember& entry) {
    const MemberView* const left = member_named(entry, call.views.front()->group(call.group()));
    Group& group = group_named(call.group());
    if (auto const at = left != nullptr ? group.members.find(left->id) : group.members.end();
        at != group.members.end()) {
        at->second.former_since = at->second.former_since.value_or(call.place.term);
    }
}

void GenerationRules::retire_all(Group& group, const LogPlace& place) {
    for (auto& [id, member] : group.members) {
        if (member.since < place) {
            member.former_since = member.former_since.value_or(place.term);
        }
    }
}

void GenerationRules::on_committed(const GroupCall& call) {
    const auto& commit = std::get<protocol::OffsetCommitRequest>(call.request);
    violations_.checked(Rule::g2);
    auto const accepts = [&](const auto& view) {
        return view->term && commit_refusal(view->group(commit.group), commit) == KafkaError::none;
    };
    if (std::ranges::none_of(call.views_at_arrival(), accepts)) {
        violations_.add("G2.commit", call.node, [&] {
            const GroupView& group = call.views.front()->group(commit.group);
            return fmt::format(
                "{} with success instead of {}: it names member \"{}\" and generation {}, and "
                "group "
                "{} was in generation {}",
                call.answered(), protocol::name_of(commit_refusal(group, commit)), commit.member,
                commit.generation, commit.group, group.generation);
        });
    } else if (commit.generation < 0) {
        retire_all(group_named(commit.group), call.place);
    }
}

void GenerationRules::on_deleted(const GroupCall& call, std::string_view group) {
    retire_all(group_named(group), call.place);
}

}  // namespace brokersim
