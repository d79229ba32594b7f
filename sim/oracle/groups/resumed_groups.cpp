// Keeps the states of each group that the log may hold.
#include "sim/oracle/groups/resumed_groups.h"

#include <fmt/core.h>

#include <algorithm>

namespace brokersim {
namespace {

/// An upper bound of the group's record.
std::size_t record_bytes_of(const GroupView& group) {
    constexpr std::size_t fixed_bytes = 64;
    std::size_t bytes = fixed_bytes + group.leader.size();
    for (const MemberView& member : group.members) {
        bytes += fixed_bytes + member.id.size() + member.client.size() * 2 + member.host.size() +
                 member.metadata_for(group.protocol).size() + member.assignment.size();
    }
    return bytes;
}

}  // namespace

bool ResumedGroups::restores(const GroupView& resumed, const GroupView& former) const {
    if (!resumed.exists() && former.members.empty()) {
        return true;  // the generation may expire in the coordinator's first step
    }
    bool const is_stable = resumed.state == GroupState::stable;
    auto const is_restored = [&](const MemberView& member) {
        const MemberView* const was = former.find(member.id);
        // The coordinator needs the subscription of a member that it may not ask again.
        bool const needs_subscription = is_stable || member.instance;
        return was != nullptr && was->instance == member.instance && was->client == member.client &&
               was->host == member.host && was->session_timeout == member.session_timeout &&
               was->rebalance_timeout == member.rebalance_timeout &&
               (!is_stable || was->assignment == member.assignment) &&
               (!needs_subscription || std::ranges::equal(was->metadata_for(former.protocol),
                                                          member.metadata_for(resumed.protocol)));
    };
    if (resumed.generation != former.generation ||
        !std::ranges::all_of(resumed.members, is_restored) ||
        (!resumed.members.empty() && resumed.protocol_type != former.protocol_type)) {
        return false;
    }
    bool const has_all = resumed.members.size() == former.members.size();
    if (is_stable) {
        return former.state == GroupState::stable && has_all && resumed.leader == former.leader &&
               resumed.protocol == former.protocol;
    }
    // During a rebalance the former state also has newcomers, which no record holds.
    return former.state == GroupState::preparing ||
           (former.state != GroupState::stable && has_all) ||
           record_bytes_of(former) > record_max_bytes_;
}

void ResumedGroups::on_resumed(std::uint32_t node, const CoordinatorView& view) {
    for (const auto& [name, group] : groups_) {
        const GroupView& resumed = view.group(name);
        auto const explains = [&](const State& state) {
            // A broker that loads slowly may be deposed already.
            return state.place.term > view.term || restores(resumed, state.group);
        };
        violations_.checked(Rule::g5);
        if (group.is_first_stored && std::ranges::none_of(group.states, explains)) {
            require("G5.resumed", false, node, "resumed group {} as {}; clients last knew it as {}",
                    name, text_of(resumed), text_of(group.states.front().group));
        }
    }
}

void ResumedGroups::on_change(const LogPlace& place, const std::string& name,
                              const GroupView& group) {
    Group& known = groups_[name];
    std::deque<State>& states = known.states;
    // A deposed coordinator may go on after its successor has begun.
    auto at = std::ranges::upper_bound(states, place.term, {},
                                       [](const State& state) { return state.place.term; });
    if (at == states.begin() && known.is_first_stored) {
        return;
    }
    auto const has_gone = [&](const MemberView& member) {
        return group.find(member.id) == nullptr && group.find_instance(member.instance) == nullptr;
    };
    // One step may remove several members, and store the rebalance that the first removal begins.
    if (at != states.begin() && std::ranges::any_of(std::prev(at)->group.members, has_gone)) {
        State between{place, std::prev(at)->group};
        between.group.state = GroupState::preparing;
        at = std::next(states.insert(at, std::move(between)));
    }
    states.insert(at, {place, group});
}

template <class IsTold>
void ResumedGroups::Group::begin_at(IsTold is_told) {
    if (auto const told = std::ranges::find_if(states, is_told); told != states.end()) {
        states.erase(states.begin(), told);
        is_first_stored = true;
    }
}

void ResumedGroups::on_told(const GroupCall& call, std::string_view member,
                            std::int32_t generation) {
    bool const is_assigned = call.as<broker::protocol::SyncGroupRequest>() != nullptr;
    groups_[std::string{call.group()}].begin_at([&](const State& state) {
        return state.group.generation == generation && state.group.find(member) != nullptr &&
               (is_assigned ? state.group.state == GroupState::stable : state.group.is_formed());
    });
}

void ResumedGroups::on_deleted(const GroupCall& call, std::string_view name) {
    groups_[std::string{name}].begin_at([&](const State& state) {
        return state.place > call.place && state.place.term == call.place.term &&
               !state.group.has_record;
    });
}

}  // namespace brokersim
