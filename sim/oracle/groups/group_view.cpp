// The only place where the rules read the coordinator's own state.
#include "sim/oracle/groups/group_view.h"

#include "broker_core/groups/coordinator.h"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <tuple>

namespace brokersim {

using broker::protocol::KafkaError;

namespace {

/// Takes a MemberView or the coordinator's Member.
constexpr auto fields_of = [](const auto& member) {
    return std::tie(member.id, member.instance, member.client, member.host, member.session_timeout,
                    member.rebalance_timeout, member.protocols, member.assignment);
};

bool is_same(const GroupView& view, const broker::groups::Group& group) {
    return view.state == group.state() && view.generation == group.generation() &&
           view.protocol_type == group.protocol_type() && view.protocol == group.protocol() &&
           view.leader == group.leader() &&
           std::ranges::equal(view.members, group.members(), {}, fields_of, fields_of);
}

bool is_loading(const broker::Node& node, broker::PartitionId offsets) {
    const broker::Replica* const replica = node.replica(offsets);
    return node.state() == broker::NodeState::running && replica != nullptr && replica->leads();
}

}  // namespace

broker::ByteSpan MemberView::metadata_for(std::string_view protocol) const {
    auto const at = std::ranges::find(protocols, protocol, &broker::groups::Protocol::name);
    return at != protocols.end() ? broker::ByteSpan{at->metadata} : broker::ByteSpan{};
}

const MemberView* GroupView::find(std::string_view id) const {
    auto const at = std::ranges::find(members, id, &MemberView::id);
    return at != members.end() ? &*at : nullptr;
}

const MemberView* GroupView::find_instance(std::optional<std::string_view> instance) const {
    auto const at = std::ranges::find_if(
        members, [&](const MemberView& member) { return instance && member.instance == instance; });
    return at != members.end() ? &*at : nullptr;
}

KafkaError GroupView::refusal(std::string_view id, std::optional<std::string_view> instance,
                              std::int32_t of_generation) const {
    const MemberView* const member = instance ? find_instance(instance) : find(id);
    if (member == nullptr) {
        return KafkaError::unknown_member_id;
    }
    if (member->id != id) {
        return KafkaError::fenced_instance_id;
    }
    return of_generation == generation ? KafkaError::none : KafkaError::illegal_generation;
}

std::string_view state_name(const GroupView& group) {
    constexpr std::array<std::string_view, 4> names{"Empty", "PreparingRebalance",
                                                    "CompletingRebalance", "Stable"};
    return group.exists() ? names.at(static_cast<std::size_t>(group.state)) : "Dead";
}

std::string text_of(const GroupView& group) {
    std::string text = fmt::format("{}, generation {}", state_name(group), group.generation);
    for (const MemberView& member : group.members) {
        text += fmt::format(", {}{}", member.id, member.id == group.leader ? " (leader)" : "");
    }
    return text;
}

const GroupView& CoordinatorView::group(std::string_view name) const {
    static const GroupView missing;
    auto const at = groups.find(name);
    return at != groups.end() ? at->second : missing;
}

CoordinatorView view_of(const broker::Node& node, broker::PartitionId offsets) {
    CoordinatorView view;
    const broker::groups::Coordinator* const coordinator = node.coordinator();
    if (coordinator == nullptr || node.replica(offsets) == nullptr) {
        view.is_loading = is_loading(node, offsets);
        return view;
    }
    view.term = node.replica(offsets)->raft().term();
    for (const auto& [name, group] : coordinator->groups()) {
        GroupView& copy = view.groups[name];
        copy = {group.state(), group.generation(), group.protocol_type(), group.protocol(),
                group.leader()};
        copy.has_record = true;
        for (const broker::groups::Member& member : group.members()) {
            copy.members.push_back({member.id, member.instance, member.client, member.host,
                                    member.session_timeout, member.rebalance_timeout,
                                    member.protocols, member.assignment});
        }
    }
    for (const auto& [name, committed] : coordinator->offsets().groups()) {
        view.groups[name].has_offsets = true;
    }
    return view;
}

bool is_current(const CoordinatorView& view, const broker::Node& node,
                broker::PartitionId offsets) {
    const broker::groups::Coordinator* const coordinator = node.coordinator();
    if (coordinator == nullptr || node.replica(offsets) == nullptr) {
        return !view.term && view.is_loading == is_loading(node, offsets);
    }
    std::size_t records = 0;
    std::size_t with_offsets = 0;
    for (const auto& [name, copy] : view.groups) {
        const broker::groups::Group* const group = coordinator->find(name);
        if (copy.has_record != (group != nullptr) || (group != nullptr && !is_same(copy, *group)) ||
            copy.has_offsets != (coordinator->offsets().find(name) != nullptr)) {
            return false;
        }
        records += copy.has_record ? 1U : 0U;
        with_offsets += copy.has_offsets ? 1U : 0U;
    }
    return view.term == node.replica(offsets)->raft().term() &&
           records == coordinator->groups().size() &&
           with_offsets == coordinator->offsets().groups().size();
}

}  // namespace brokersim
