// The answer that each state of a coordinator calls for.
#include "sim/oracle/groups/group_answers.h"

#include "sim/clients/group/member_offsets.h"
#include "sim/oracle/groups/commit_ledger.h"
#include "sim/oracle/groups/generation_rules.h"

#include <fmt/core.h>

#include <algorithm>
#include <set>

namespace brokersim {

namespace protocol = broker::protocol;
using protocol::KafkaError;

namespace {

using Views = std::span<const std::shared_ptr<const CoordinatorView>>;

/// Whether `explains` holds for the group in one of the views that serve it.
template <class Explains>
bool in_some(Views views, std::string_view group, Explains explains) {
    return std::ranges::any_of(
        views, [&](const auto& view) { return view->term && explains(view->group(group)); });
}

/// Whether the broker has not served the groups all the time since the request arrived.
bool has_interruption(const GroupCall& call) {
    return std::ranges::any_of(call.views, [&](const auto& view) {
        return !view->term || view->term != call.views.front()->term;
    });
}

bool is_of_no_coordinator(const GroupCall& call, KafkaError error) {
    return (error == KafkaError::not_coordinator ||
            error == KafkaError::coordinator_load_in_progress) &&
           has_interruption(call);
}

bool is_passing(const GroupCall& call, KafkaError error) {
    return error == KafkaError::coordinator_not_available || is_of_no_coordinator(call, error);
}

std::string unexplained(KafkaError error) {
    return fmt::format("{}, which the group's state does not explain",
                       error == KafkaError::none ? "success" : protocol::name_of(error));
}

/// Whether `explains` holds for a view of a coordinator that had no successor at the arrival.
template <class Explains>
bool in_current(const GroupCall& call, Views views, Explains explains) {
    return std::ranges::any_of(views, [&](const auto& view) {
        return view->term >= call.committed_term && explains(*view);
    });
}

/// Judges the errors of SyncGroup and Heartbeat that need no state of the group; nullopt: this is
/// none. while_loading: Kafka's answer in place of COORDINATOR_LOAD_IN_PROGRESS.
std::optional<std::string> wrong_without_group(const GroupCall& call, KafkaError error,
                                               KafkaError while_loading) {
    if (call.group().empty()) {
        return error == KafkaError::invalid_group_id ? "" : unexplained(error);
    }
    if (error != KafkaError::fenced_instance_id &&
        !clients_handle(static_cast<protocol::ApiKey>(call.header.api_key), error)) {
        return fmt::format("{}, which real clients raise", protocol::name_of(error));
    }
    if (call.views.front()->is_loading) {
        return error == while_loading ? "" : unexplained(error);
    }
    return is_of_no_coordinator(call, error) ? std::optional<std::string>{""} : std::nullopt;
}

/// The refusal that the request earns whatever the group's state.
KafkaError invalidity_of(const protocol::JoinGroupRequest& join) {
    constexpr std::int32_t session_max_ms = 1'800'000;
    if (join.group.empty()) {
        return KafkaError::invalid_group_id;
    }
    return join.session_timeout_ms <= 0 || join.session_timeout_ms > session_max_ms
               ? KafkaError::invalid_session_timeout
               : KafkaError::none;
}

bool shares_protocol(const protocol::JoinGroupRequest& join, const GroupView& group) {
    auto const is_common = [&](const protocol::GroupProtocol& offered) {
        return std::ranges::all_of(group.members, [&](const MemberView& member) {
            return member.id == join.member ||
                   std::ranges::count(member.protocols, offered.name,
                                      &broker::groups::Protocol::name) > 0;
        });
    };
    return !join.protocol_type.empty() &&
           (group.members.empty() || group.protocol_type == join.protocol_type) &&
           std::ranges::any_of(join.protocols, is_common);
}

bool may_refuse(const GroupCall& call, KafkaError error, const GroupView& group,
                const broker::GroupTuning& tuning) {
    const auto& join = std::get<protocol::JoinGroupRequest>(call.request);
    const MemberView* const of_instance = group.find_instance(join.instance);
    if (error == KafkaError::member_id_required) {
        return join.member.empty() && !join.instance;
    }
    if (error == KafkaError::fenced_instance_id) {
        // A successor keeps an id that no process has learned.
        return of_instance != nullptr && (of_instance->id != join.member || call.views.size() > 1);
    }
    if (error == KafkaError::unknown_member_id) {
        // A pending id must be admitted; after that, the member may be removed like any other.
        auto const has_it = [&](const GroupView& at) { return at.find(join.member) != nullptr; };
        bool const is_unknown = join.instance ? of_instance == nullptr : !has_it(group);
        return is_unknown && (!call.names_pending_id || in_some(call.views, join.group, has_it));
    }
    if (error == KafkaError::group_max_size_reached) {
        // An upper bound of the member list.
        std::size_t bytes = call.payload.size() * 2;
        for (const MemberView& member : group.members) {
            bytes += (member.id.size() + member.protocols.front().metadata.size()) * 2;
        }
        return bytes > tuning.member_list_max_bytes;
    }
    return (error == KafkaError::inconsistent_group_protocol ||
            error == KafkaError::coordinator_load_in_progress) &&
           !shares_protocol(join, group);
}

bool shows_generation(const GroupCall& call, const protocol::JoinGroupResponse& response,
                      const GroupView& group) {
    constexpr std::int16_t version_of_instances = 5;
    auto const is_listed = [&](const MemberView& member) {
        const auto* const listed =
            std::ranges::find(response.members, member.id, &protocol::JoinedMember::id);
        return listed != response.members.end() &&
               std::ranges::equal(listed->metadata, member.metadata_for(group.protocol)) &&
               (call.header.api_version < version_of_instances ||
                listed->instance == member.instance);
    };
    const MemberView* const own = group.find(response.member);
    bool const leads = response.member == group.leader;
    return group.is_formed() && own != nullptr && own->client == call.header.client_id &&
           (call.member().empty() || call.member() == response.member) &&
           response.generation == group.generation && response.protocol == group.protocol &&
           response.leader == group.leader &&
           response.members.size() == (leads ? group.members.size() : 0) &&
           (!leads || std::ranges::all_of(group.members, is_listed));
}

/// The group with its member `id` as the request left it. The step that answers a JoinGroup may
/// also begin a rebalance, and then no view has both that member and the generation of the answer.
GroupView with_joiner(GroupView group, const GroupCall& call, std::string_view id) {
    const MemberView* const joined = call.views_at_arrival().back()->group(call.group()).find(id);
    auto const member = std::ranges::find(group.members, id, &MemberView::id);
    if (joined != nullptr && member != group.members.end() &&
        member->client != call.header.client_id) {
        *member = *joined;
    }
    return group;
}

bool describes(const protocol::DescribedGroup& described, const GroupView& group,
               std::int16_t version) {
    constexpr std::int16_t version_of_instances = 4;
    auto const is_same = [&](const protocol::DescribedMember& shown, const MemberView& member) {
        return shown.id == member.id && shown.client_id == member.client &&
               shown.client_host.ends_with(member.host) && shown.client_host.starts_with('/') &&
               (version < version_of_instances || shown.instance == member.instance) &&
               (group.state != GroupState::stable ||
                (std::ranges::equal(shown.assignment, member.assignment) &&
                 std::ranges::equal(shown.metadata, member.metadata_for(group.protocol))));
    };
    return described.state == state_name(group) &&
           (group.members.empty() || described.protocol_type == group.protocol_type) &&
           (group.state != GroupState::stable || described.protocol == group.protocol) &&
           std::ranges::equal(described.members, group.members, is_same);
}

}  // namespace

std::string wrong_in(const GroupCall& call, const protocol::JoinGroupResponse& response,
                     const broker::GroupTuning& tuning) {
    const auto& join = std::get<protocol::JoinGroupRequest>(call.request);
    KafkaError const error = response.error;
    if (is_passing(call, error)) {
        return {};
    }
    if (KafkaError const invalid = invalidity_of(join); invalid != KafkaError::none) {
        return error == invalid ? "" : unexplained(error);
    }
    if (error != KafkaError::none) {
        auto const refuses = [&](const GroupView& group) {
            return may_refuse(call, error, group, tuning);
        };
        return in_some(call.views, join.group, refuses) ? "" : unexplained(error);
    }
    auto const is_shown = [&](const GroupView& group) {
        return shows_generation(call, response, with_joiner(group, call, response.member));
    };
    return in_some(call.views, join.group, is_shown)
               ? ""
               : fmt::format("a leader, protocol or member list that generation {} has never had",
                             response.generation);
}

std::string wrong_in(const GroupCall& call, const protocol::SyncGroupResponse& response) {
    if (auto wrong = wrong_without_group(call, response.error, KafkaError::rebalance_in_progress)) {
        return std::move(*wrong);
    }
    const auto& sync = std::get<protocol::SyncGroupRequest>(call.request);
    auto const explains = [&](const GroupView& group) {
        KafkaError const refusal = group.refusal(sync.member, sync.instance, sync.generation);
        if (response.error == KafkaError::none) {
            return refusal == KafkaError::none && group.state == GroupState::stable &&
                   std::ranges::equal(group.find(sync.member)->assignment, response.assignment);
        }
        bool const has_ended = !group.is_formed() || group.generation != sync.generation;
        return response.error == refusal ||
               (has_ended && (response.error == KafkaError::rebalance_in_progress ||
                              response.error == KafkaError::illegal_generation));
    };
    if (is_passing(call, response.error) || in_some(call.views, sync.group, explains)) {
        return {};
    }
    return response.error == KafkaError::none
               ? fmt::format("an assignment that the member has not in generation {}",
                             sync.generation)
               : unexplained(response.error);
}

std::string wrong_in(const GroupCall& call, const protocol::HeartbeatResponse& response) {
    if (auto wrong = wrong_without_group(call, response.error, KafkaError::none)) {
        return std::move(*wrong);
    }
    const auto& beat = std::get<protocol::HeartbeatRequest>(call.request);
    auto const explains = [&](const GroupView& group) {
        KafkaError const refusal = group.refusal(beat.member, beat.instance, beat.generation);
        if (refusal != KafkaError::none || group.is_formed()) {
            return response.error == refusal;
        }
        // A newcomer is in no generation yet.
        return response.error == KafkaError::rebalance_in_progress ||
               response.error == KafkaError::illegal_generation;
    };
    return in_some(call.views_at_arrival(), beat.group, explains) ? ""
                                                                  : unexplained(response.error);
}

KafkaError leave_error(const protocol::LeaveGroupResponse& response, std::size_t index) {
    return response.error == KafkaError::none && index < response.members.size()
               ? response.members[index].error
               : response.error;
}

std::string wrong_in(const GroupCall& call, const protocol::LeaveGroupResponse& response) {
    if (call.group().empty()) {
        return response.error == KafkaError::invalid_group_id ? "" : unexplained(response.error);
    }
    const GroupView& before = call.views.front()->group(call.group());
    const GroupView& after = call.views_at_arrival().back()->group(call.group());
    std::vector<protocol::LeavingMember> const entries = leaving_members(call);
    for (std::size_t i = 0; i < entries.size(); ++i) {
        KafkaError const error = leave_error(response, i);
        bool const was_member = member_named(entries[i], before) != nullptr;
        // The member may have expired in the same step, and a pending id leaves with success.
        bool const is_right =
            error == KafkaError::none
                ? member_named(entries[i], after) == nullptr && (was_member || !entries[i].instance)
                : is_passing(call, error) || (member_named(entries[i], after) == nullptr &&
                                              (error == KafkaError::unknown_member_id ||
                                               error == KafkaError::fenced_instance_id));
        if (!is_right) {
            return unexplained(error);
        }
    }
    return {};
}

std::string wrong_in(const GroupCall& call, const protocol::OffsetCommitResponse& response,
                     const broker::Topics& topics) {
    const auto& commit = std::get<protocol::OffsetCommitRequest>(call.request);
    auto const has_same_parts = [](const auto& asked, const auto& answered) {
        return asked.name == answered.name &&
               std::ranges::equal(asked.partitions, answered.partitions, {},
                                  &protocol::CommittedPartition::index,
                                  &protocol::CommittedPartitionResult::index);
    };
    if (!std::ranges::equal(commit.topics, response.topics, has_same_parts)) {
        return "other partitions than the request names";
    }
    for (std::size_t t = 0; t < commit.topics.size(); ++t) {
        for (std::size_t p = 0; p < commit.topics[t].partitions.size(); ++p) {
            KafkaError const error = response.topics[t].partitions[p].error;
            auto const refuses = [&](const GroupView& group) {
                return error == commit_refusal(group, commit) ||
                       (error == KafkaError::illegal_generation && !group.is_formed());
            };
            bool const is_right = error == part_error(topics, commit.topics[t].name,
                                                      commit.topics[t].partitions[p]) ||
                                  is_passing(call, error) ||
                                  (error != KafkaError::none &&
                                   in_some(call.views_at_arrival(), commit.group, refuses));
            if (!is_right) {
                return unexplained(error);
            }
        }
    }
    return {};
}

std::string wrong_in(const GroupCall& call, const protocol::OffsetFetchResponse& response) {
    KafkaError const error = error_of(response);
    return error == KafkaError::none || is_of_no_coordinator(call, error) ? "" : unexplained(error);
}

std::string wrong_in(const GroupCall& call, const protocol::ListGroupsResponse& response) {
    if (response.error != KafkaError::none) {
        // Administrators repeat the request after these two only.
        bool const is_retriable = response.error == KafkaError::coordinator_not_available ||
                                  response.error == KafkaError::coordinator_load_in_progress;
        return is_retriable && has_interruption(call) ? "" : unexplained(response.error);
    }
    if (const CoordinatorView& first = *call.views.front();
        !first.term && !first.is_loading && response.groups.empty()) {
        return call.has_heard_leader ? "" : "no groups, without a word from any coordinator";
    }
    std::multiset<std::string_view> listed;
    for (const protocol::ListedGroup& group : response.groups) {
        listed.insert(group.group);
    }
    auto const has_them = [&](const CoordinatorView& view) {
        return std::ranges::equal(listed, view.groups, {}, {},
                                  [](const auto& each) -> std::string_view { return each.first; });
    };
    return in_current(call, call.views, has_them) ? ""
                                                  : "other groups than the current coordinator has";
}

std::string wrong_in(const GroupCall& call, const protocol::DescribeGroupsResponse& response) {
    const auto& request = std::get<protocol::DescribeGroupsRequest>(call.request);
    for (std::string_view const name : request.groups) {
        if (std::ranges::count(response.groups, name, &protocol::DescribedGroup::group) != 1) {
            return fmt::format("no single entry for group {}", name);
        }
    }
    for (const protocol::DescribedGroup& described : response.groups) {
        auto const is_shown = [&](const CoordinatorView& view) {
            return described.error == KafkaError::none &&
                   describes(described, view.group(described.group), call.header.api_version);
        };
        if (!is_of_no_coordinator(call, described.error) &&
            !in_current(call, call.views, is_shown)) {
            return fmt::format("a state or members that group {} does not have", described.group);
        }
    }
    return {};
}

std::string wrong_in(const GroupCall& call, const protocol::DeleteGroupsResponse& response) {
    const auto& request = std::get<protocol::DeleteGroupsRequest>(call.request);
    if (!std::ranges::equal(request.groups, response.groups, {}, {},
                            &protocol::DeletedGroup::group)) {
        return "other groups than the request names";
    }
    for (const protocol::DeletedGroup& deleted : response.groups) {
        auto const explains = [&](const CoordinatorView& view) {
            const GroupView& group = view.group(deleted.group);
            if (!group.members.empty()) {
                return deleted.error == KafkaError::non_empty_group;
            }
            return deleted.error == KafkaError::none ||
                   (deleted.error == KafkaError::group_id_not_found && !group.exists());
        };
        if (!is_passing(call, deleted.error) &&
            !in_current(call, call.views_at_arrival(), explains)) {
            return unexplained(deleted.error);
        }
    }
    return {};
}

}  // namespace brokersim
