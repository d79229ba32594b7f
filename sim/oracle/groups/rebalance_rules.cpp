// Keeps the sessions of the members, and looks for the cause of each change.
#include "sim/oracle/groups/rebalance_rules.h"

#include "sim/clients/group/consumer_protocol.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

namespace brokersim {

namespace protocol = broker::protocol;
using protocol::JoinGroupRequest;
using protocol::KafkaError;

namespace {

Duration rebalance_timeout_of(const GroupView& group) {
    Duration longest;
    for (const MemberView& member : group.members) {
        longest = std::max(longest, member.rebalance_timeout);
    }
    return longest;
}

const JoinGroupRequest* join_of(const GroupCall* call) {
    return call != nullptr ? call->as<JoinGroupRequest>() : nullptr;
}

/// The member that a JoinGroup has left in the group; nullptr: none.
const MemberView* joiner_of(const JoinGroupRequest* join, const GroupView& before,
                            const GroupView& after) {
    if (join == nullptr || !join->member.empty()) {
        return join != nullptr ? after.find(join->member) : nullptr;
    }
    if (join->instance) {
        return after.find_instance(join->instance);
    }
    auto const added = std::ranges::find_if(
        after.members, [&](const MemberView& member) { return before.find(member.id) == nullptr; });
    return added != after.members.end() ? &*added : nullptr;
}

bool has_settings_of(const MemberView& member, const GroupCall& call) {
    const auto& join = std::get<JoinGroupRequest>(call.request);
    auto const milliseconds = [](std::int32_t count) { return Duration{1'000'000} * count; };
    auto const is_same = [](const broker::groups::Protocol& kept, const auto& sent) {
        return kept.name == sent.name && std::ranges::equal(kept.metadata, sent.metadata);
    };
    std::int32_t const rebalance_ms =
        join.rebalance_timeout_ms > 0 ? join.rebalance_timeout_ms : join.session_timeout_ms;
    return member.instance == join.instance && member.client == call.header.client_id &&
           member.host.ends_with(call.host) &&
           member.session_timeout == milliseconds(join.session_timeout_ms) &&
           member.rebalance_timeout == milliseconds(rebalance_ms) &&
           std::ranges::equal(member.protocols, join.protocols, is_same);
}

bool has_same_settings(const MemberView& one, const MemberView& other) {
    return one.instance == other.instance && one.session_timeout == other.session_timeout &&
           one.rebalance_timeout == other.rebalance_timeout && one.protocols == other.protocols;
}

/// The number of members that prefer `name` among the protocols that all offer.
std::size_t votes_for(std::string_view name, const GroupView& group) {
    auto const is_common = [&](const broker::groups::Protocol& protocol) {
        return std::ranges::all_of(group.members, [&](const MemberView& member) {
            return std::ranges::count(member.protocols, protocol.name,
                                      &broker::groups::Protocol::name) > 0;
        });
    };
    return static_cast<std::size_t>(
        std::ranges::count_if(group.members, [&](const MemberView& member) {
            auto const first = std::ranges::find_if(member.protocols, is_common);
            return first != member.protocols.end() && first->name == name;
        }));
}

enum class Need : std::uint8_t { no, either, yes };

/// Whether the return of a static member to a stable group calls for a rebalance (KIP-345).
Need need_of_return(const MemberView& old, const MemberView& returned, const GroupView& group,
                    const broker::Topics& topics) {
    Subscription const was = decode_subscription(old.metadata_for(group.protocol), topics);
    if (was.topics != decode_subscription(returned.metadata_for(group.protocol), topics).topics ||
        !std::ranges::includes(decode_assignment(old.assignment, topics), was.owned)) {
        return Need::yes;
    }
    return std::ranges::equal(old.protocols, returned.protocols, {},
                              &broker::groups::Protocol::name, &broker::groups::Protocol::name)
               ? Need::no
               : Need::either;
}

/// Whether the leader of a stable group sends an assignment with a partition that no member owns,
/// as one does that has returned and knows of new partitions (KAFKA-13435).
bool proposes_more(const GroupCall& call, const GroupView& group, const broker::Topics& topics) {
    const auto* const sync = call.as<protocol::SyncGroupRequest>();
    if (sync == nullptr || group.state != GroupState::stable || sync->member != group.leader ||
        group.refusal(sync->member, sync->instance, sync->generation) != KafkaError::none) {
        return false;
    }
    PartitionSet owned;
    for (const MemberView& member : group.members) {
        owned.merge(decode_assignment(member.assignment, topics));
    }
    return std::ranges::any_of(sync->assignments, [&](const protocol::AssignedMember& each) {
        return !std::ranges::includes(owned, decode_assignment(each.assignment, topics));
    });
}

}  // namespace

RebalanceRules::RebalanceRules(const Evidence& evidence, const broker::GroupTuning& tuning,
                               std::uint32_t node, std::string name, const GroupView& view,
                               Time now)
    : Checker{evidence}, limits_{tuning}, node_{node}, name_{std::move(name)} {
    for (const MemberView& member : view.members) {
        sessions_[member.id] = {
            .earliest_start = now, .latest_start = now, .is_newcomer = false, .is_resumed = true};
    }
    begin_rebalance(view, view, now);
}

template <class Text>
void RebalanceRules::report(const char* id, Text text) {
    violations_.add(id, node_,
                    [&] { return fmt::format("in group {}, n{} {}", name_, node_, text()); });
}

void RebalanceRules::on_step(const GroupView& before, const GroupView& after, const GroupCall* call,
                             Time now) {
    violations_.checked(Rule::g5);
    if (&before == &after && call == nullptr) {
        check_timeouts(after, now);
        return;
    }
    bool const forms = after.is_formed() && after.generation != before.generation;
    bool const begins = after.state == GroupState::preparing
                            ? before.state != after.state || before.generation != after.generation
                            : forms && before.state != GroupState::preparing;
    check_admissions(before, after, call);
    bool const has_lost_member = check_removals(before, after, call, now);
    if (before.is_formed() && !after.members.empty()) {
        check_rebalance(before, after, call, has_lost_member);
    }
    if (begins) {
        begin_rebalance(before, after, now);
    }
    if (call != nullptr) {
        note_request(before, after, *call, now);
    }
    shortest_timeout_ = std::min(shortest_timeout_, rebalance_timeout_of(after));
    longest_timeout_ = std::max(longest_timeout_, rebalance_timeout_of(after));
    if (forms) {
        check_generation(after, now);
    }
    for (auto& [id, session] : sessions_) {
        if (after.state != GroupState::completing && !std::exchange(session.syncs, {}).empty()) {
            session.earliest_start = session.latest_start = now;
        }
    }
    check_timeouts(after, now);
}

// ---------------------------------------------------------------------------------------------
// Requests

void RebalanceRules::note_request(const GroupView& before, const GroupView& after,
                                  const GroupCall& call, Time now) {
    const JoinGroupRequest* const join = join_of(&call);
    const MemberView* const member =
        join != nullptr ? joiner_of(join, before, after) : after.find(call.member());
    if (member == nullptr) {
        return;
    }
    Session& session = sessions_[member->id];
    session.latest_start = now;
    auto const renews = [&](const auto* request) {
        return request != nullptr && !session.is_newcomer &&
               before.refusal(request->member, request->instance, request->generation) ==
                   KafkaError::none;
    };
    bool const syncs = renews(call.as<protocol::SyncGroupRequest>());
    bool const joins = join != nullptr && has_settings_of(*member, call);
    if (joins || syncs || renews(call.as<protocol::HeartbeatRequest>()) ||
        renews(call.as<protocol::OffsetCommitRequest>())) {
        session.earliest_start = now;
    }
    if (joins || syncs) {
        session.unanswered.push_back(&call);
        session.owes_sync_since.reset();
    }
    if (joins) {
        session.may_owe_sync_since = session.may_owe_sync_since.value_or(now);
        session.is_resumed = false;
        session.knows_id = !join->member.empty();
    }
    if (syncs) {
        session.may_owe_sync_since.reset();
        session.syncs.insert(call.connection);
    }
    if (joins && (!after.is_formed() || after.generation != before.generation)) {
        if (join->member.empty()) {
            session.joins.clear();  // those of a former process are fenced
        }
        session.joins.insert(call.connection);
    }
}

void RebalanceRules::on_ended(const GroupCall& call, std::string_view member, Time now) {
    for (auto& [id, session] : sessions_) {
        if (std::erase(session.unanswered, &call) == 0) {
            continue;
        }
        session.latest_start = now;
        if (id == member) {
            session.knows_id = true;
            session.owes_sync_since =
                session.may_owe_sync_since ? std::optional{now} : std::nullopt;
            session.may_owe_sync_since = session.may_owe_sync_since.value_or(call.arrived_at);
        }
    }
}

void RebalanceRules::on_closed(broker::ConnectionId connection) {
    for (auto& [id, session] : sessions_) {
        session.joins.erase(connection);
        session.syncs.erase(connection);
    }
}

// ---------------------------------------------------------------------------------------------
// Members

void RebalanceRules::check_admissions(const GroupView& before, const GroupView& after,
                                      const GroupCall* call) {
    const JoinGroupRequest* const join = join_of(call);
    const MemberView* const joiner = joiner_of(join, before, after);
    for (const MemberView& member : after.members) {
        const MemberView* const old = before.find(member.id);
        bool const is_unchanged = old != nullptr && has_same_settings(*old, member);
        if (is_unchanged) {
            continue;
        }
        if (&member != joiner || !has_settings_of(member, *call) ||
            after.protocol_type != join->protocol_type ||
            member.protocols.front().metadata.size() > limits_.member_list_max_bytes ||
            after.find_instance(member.instance) != (member.instance ? &member : nullptr)) {
            report("G5.admitted", [&] {
                return fmt::format("holds member {} with settings that no JoinGroup allows",
                                   member.id);
            });
        }
        constexpr std::int16_t version_of_required_ids = 4;
        if (&member == joiner && join->member.empty() && !join->instance &&
            call->header.api_version >= version_of_required_ids) {
            report("G5.admitted", [&] {
                return fmt::format(
                    "admitted {} before that client knew its id, so it may stay as a ghost "
                    "(KIP-394)",
                    member.id);
            });
        }
    }
}

bool RebalanceRules::may_expire(const MemberView& member, const GroupView& before,
                                bool may_have_failed, Time now) const {
    const Session& session = sessions_.find(member.id)->second;
    if ((!session.joins.empty() || !session.syncs.empty()) && !may_have_failed) {
        return false;
    }
    bool const is_stranded = !member.instance && (session.is_newcomer || !session.knows_id) &&
                             (session.unanswered.empty() || may_have_failed);
    bool const is_late_to_join = before.state == GroupState::preparing && !member.instance &&
                                 now >= began_ + shortest_timeout_;
    bool const is_late_to_sync = before.is_formed() && session.may_owe_sync_since &&
                                 now >= *session.may_owe_sync_since + shortest_timeout_;
    return now >= session.earliest_start + member.session_timeout || is_stranded ||
           is_late_to_join || is_late_to_sync;
}

bool RebalanceRules::check_removals(const GroupView& before, const GroupView& after,
                                    const GroupCall* call, Time now) {
    const JoinGroupRequest* const join = join_of(call);
    // Once one request has waited too long for the log, all that wait fail.
    auto const is_overdue = [&](const GroupCall* waiting) {
        return now >= waiting->arrived_at + limits_.commit_timeout;
    };
    bool const may_have_failed =
        before.is_formed() && std::ranges::any_of(sessions_, [&](const auto& each) {
            return std::ranges::any_of(each.second.unanswered, is_overdue);
        });
    bool has_lost_member = false;
    for (const MemberView& member : before.members) {
        if (after.find(member.id) != nullptr) {
            continue;
        }
        bool const returns = join != nullptr && join->member.empty() && member.instance &&
                             join->instance == member.instance;
        bool const leaves =
            call != nullptr && std::ranges::any_of(leaving_members(*call), [&](const auto& entry) {
                return member_named(entry, before) == &member;
            });
        sessions_.try_emplace(member.id);
        if (!returns && !leaves && !may_expire(member, before, may_have_failed, now)) {
            report("G5.removed", [&] {
                return fmt::format(
                    "removed {} after {} ms of its session of {} ms, and no rebalance timeout "
                    "explains that",
                    member.id,
                    (now - sessions_[member.id].earliest_start).nanoseconds() / 1'000'000,
                    member.session_timeout.nanoseconds() / 1'000'000);
            });
        }
        has_lost_member = has_lost_member || !returns;
        bool const is_newcomer = sessions_.extract(member.id).mapped().is_newcomer;
        if (const MemberView* const successor = after.find_instance(member.instance)) {
            sessions_[successor->id].is_newcomer = is_newcomer;
        }
    }
    return has_lost_member;
}

// ---------------------------------------------------------------------------------------------
// Rebalances

void RebalanceRules::check_rebalance(const GroupView& before, const GroupView& after,
                                     const GroupCall* call, bool has_lost_member) {
    const JoinGroupRequest* const join = join_of(call);
    const MemberView* const joiner = joiner_of(join, before, after);
    Need need = Need::no;
    if (has_lost_member) {
        need = Need::yes;
    } else if (joiner != nullptr && has_settings_of(*joiner, *call)) {
        const MemberView* const old = before.find(joiner->id);
        const MemberView* const replaced = before.find_instance(joiner->instance);
        bool const is_stable = before.state == GroupState::stable;
        if (old != nullptr && !join->member.empty()) {
            bool const asks = is_stable && old->id == before.leader;
            need = asks || old->protocols != joiner->protocols ? Need::yes : Need::no;
        } else if (replaced != nullptr && is_stable) {
            need = need_of_return(*replaced, *joiner, before, topics_);
        } else {
            // The leader assigns partitions to the ids that it was told.
            need = old != nullptr ? Need::either : Need::yes;
        }
    } else if (join != nullptr && std::ranges::any_of(sessions_, [](const auto& of) {
                   return of.second.is_resumed;
               })) {
        need = Need::either;  // a resumed group must first learn its members' other protocols
    } else if (call != nullptr && proposes_more(*call, before, topics_)) {
        need = Need::yes;
    }
    bool const rebalances = !after.is_formed() || after.generation != before.generation;
    if (need == (rebalances ? Need::no : Need::yes)) {
        report(rebalances ? "G5.needless" : "G5.missing", [&] {
            return fmt::format("{} generation {}, though {} member has come, gone or changed",
                               rebalances ? "ended" : "kept", before.generation,
                               rebalances ? "no" : "a");
        });
    }
}

void RebalanceRules::begin_rebalance(const GroupView& before, const GroupView& after, Time now) {
    began_ = overdue_from_ = complete_since_ = now;
    joined_ = 0;
    settles_at_ = before.members.empty() ? now + limits_.initial_delay : now;
    shortest_timeout_ = longest_timeout_ = rebalance_timeout_of(after);
    for (auto& [id, session] : sessions_) {
        session.may_owe_sync_since = session.owes_sync_since = std::nullopt;
    }
}

void RebalanceRules::check_generation(const GroupView& after, Time now) {
    for (const MemberView& member : after.members) {
        Session& session = sessions_[member.id];
        // A JoinGroup for the previous generation counts if the coordinator has not answered it.
        bool const has_joined = std::ranges::any_of(session.unanswered, join_of);
        bool const waits = !std::exchange(session.joins, {}).empty();
        bool const may_be_absent = member.instance && now >= began_ + shortest_timeout_;
        if (now < settles_at_ || (!has_joined && !may_be_absent)) {
            report("G5.early", [&] {
                return fmt::format(
                    "formed generation {} before {}", after.generation,
                    has_joined ? "its initial delay was over" : member.id + " had joined it");
            });
        }
        if (member.id == after.leader && !has_joined) {
            report("G5.protocol", [&] { return "chose a leader that has not joined"; });
        }
        session.is_newcomer = false;
        session.may_owe_sync_since = has_joined ? std::optional{now} : std::nullopt;
        session.earliest_start = waits ? now : session.earliest_start;
    }
    shortest_timeout_ = longest_timeout_ = rebalance_timeout_of(after);
    std::size_t const votes = votes_for(after.protocol, after);
    auto const has_more = [&](const auto& other) { return votes_for(other.name, after) > votes; };
    if (after.find(after.leader) == nullptr || votes == 0 ||
        std::ranges::any_of(after.members.front().protocols, has_more)) {
        report("G5.protocol", [&] {
            return fmt::format("formed generation {} with protocol \"{}\" and leader \"{}\"",
                               after.generation, after.protocol, after.leader);
        });
    }
}

void RebalanceRules::check_timeouts(const GroupView& group, Time now) {
    Time const before = now - budgets::lateness;
    std::size_t joined = 0;
    for (const MemberView& member : group.members) {
        const Session& session = sessions_[member.id];
        joined += session.joins.empty() ? 0U : 1U;
        bool const is_silent = before > session.latest_start + member.session_timeout;
        bool const owes_sync = group.is_formed() && session.owes_sync_since &&
                               before > *session.owes_sync_since + longest_timeout_;
        if (session.unanswered.empty() && (is_silent || owes_sync)) {
            report("G5.kept", [&] {
                return fmt::format(
                    "keeps {}, {}", member.id,
                    is_silent ? "whose session is over" : "which has sent no SyncGroup in time");
            });
        }
    }
    if (group.state != GroupState::preparing) {
        return;
    }
    if (std::exchange(joined_, joined) != joined || joined < group.members.size()) {
        complete_since_ = now;
    }
    bool const has_waited =
        before > complete_since_ + budgets::wait_for_members(limits_, longest_timeout_);
    if (joined == 0) {
        overdue_from_ = now;  // without a leader, static members get another timeout
    } else if (before > settles_at_ && (has_waited || before > overdue_from_ + longest_timeout_)) {
        report("G5.late", [&] {
            return fmt::format("still rebalances after {} ms; {} of {} members have joined",
                               (now - began_).nanoseconds() / 1'000'000, joined,
                               group.members.size());
        });
    }
}

}  // namespace brokersim
