// The transitions of one consumer group.
#include "broker_core/groups/group.h"

#include "broker_core/base/check.h"
#include "broker_core/groups/consumer_protocol.h"

#include <algorithm>
#include <utility>

namespace broker::groups {

void Group::resume(const Step& step, Generation generation) {
    CHECK(generation_ == 0 && members().empty());
    generation_ = generation.number;
    protocol_type_ = std::move(generation.protocol_type);
    if (generation.members.empty()) {
        empty_since_ = generation.empty_since.value_or(step.group_time);
        record_ = generation.empty_since ? Record::stored : Record::changed;
        return;
    }
    step.probes.reached(Probe::group_resumed);
    state_ = GroupState::stable;
    protocol_ = std::move(generation.protocol);
    leader_ = std::move(generation.leader);
    roster_.members() = std::move(generation.members);
    for (Member& member : roster_.members()) {
        member.knows_id = true;
        member.in_generation = true;
        member.is_resumed = true;
        member.renew_session(step.now);
    }
    if (leader_.empty()) {
        prepare(step);
    }
}

// ---------------------------------------------------------------------------------------------
// Join

void Group::join(const Step& step, JoinRequest request, std::optional<NewId> new_id,
                 const Caller& caller) {
    Member* member = nullptr;
    KafkaError error = KafkaError::none;
    if (!new_id) {
        error = roster_.identify({.member = request.member, .instance = request.instance}, member);
    } else if (request.instance) {
        member = roster_.find_instance(*request.instance);
    }
    if (error == KafkaError::none) {
        error = check_fit(step, new_id ? new_id->id : request.member, request, member);
    }
    if (error != KafkaError::none) {
        step.answers.joins.push_back(JoinAnswer{caller, error, std::move(request.member)});
        return;
    }
    protocol_type_ = request.protocol_type;
    bool generation_goes_on = false;
    if (!new_id) {
        // The answer to an earlier attempt was lost. The leader of a stable group joins because it
        // wants to assign the partitions again.
        generation_goes_on = member->protocols == request.protocols &&
                             (state_ == GroupState::completing || member->id != leader_);
        member->update(std::move(request));
    } else if (member != nullptr) {
        generation_goes_on = replace(step, *member, std::move(request), std::move(new_id->id));
    } else {
        member = &roster_.members().emplace_back();
        member->id = std::move(new_id->id);
        member->knows_id = new_id->is_known;
        member->instance = request.instance;
        member->update(std::move(request));
    }
    member->joining.push_back(caller);
    if (!generation_goes_on) {
        prepare(step);
    }
    advance(step);
}

KafkaError Group::check_fit(const Step& step, std::string_view id, const JoinRequest& request,
                            const Member* member) {
    if (request.protocols.empty() || request.protocol_type.empty() ||
        (!members().empty() && request.protocol_type != protocol_type_)) {
        return KafkaError::inconsistent_group_protocol;
    }
    if (!roster_.shares_protocol(request.protocols, member)) {
        if (std::ranges::none_of(members(), &Member::is_resumed)) {
            return KafkaError::inconsistent_group_protocol;
        }
        prepare(step);  // the members name all their protocols when they join again
        advance(step);
        return KafkaError::coordinator_load_in_progress;
    }
    return roster_.listed_bytes_with(id, request, member) > step.tuning.member_list_max_bytes
               ? KafkaError::group_max_size_reached
               : KafkaError::none;
}

bool Group::replace(const Step& step, Member& member, JoinRequest request, std::string new_id) {
    step.probes.reached(Probe::instance_replaced);
    member.refuse_joins(step, KafkaError::fenced_instance_id);
    member.refuse_syncs(step, KafkaError::fenced_instance_id);
    member.sync_by = Time::never();
    // While the group completes, its leader assigns partitions to the ids that it was told.
    bool const fits = state_ == GroupState::completing
                          ? !member.knows_id && member.protocols == request.protocols
                          : state_ == GroupState::stable &&
                                may_take_over(protocol_type_, protocol_, member, request);
    member.update(std::move(request));
    // An id that no process has learned fences none. It stays, or a consumer that repeats its
    // request more often than the log stores a record would never get an answer.
    if (std::exchange(member.knows_id, false)) {
        if (member.id == leader_) {
            leader_ = new_id;
        }
        member.id = std::move(new_id);
        record_ = Record::changed;
    }
    return fits && roster_.choose_protocol() == protocol_;
}

void Group::prepare(const Step& step) {
    if (state_ == GroupState::preparing) {
        return;
    }
    for (Member& member : roster_.members()) {
        member.refuse_syncs(step, KafkaError::rebalance_in_progress);
        member.sync_by = Time::never();
    }
    settles_at_ = state_ == GroupState::empty ? step.now + step.tuning.initial_delay : step.now;
    complete_by_ = std::max(settles_at_, step.now + roster_.rebalance_timeout());
    state_ = GroupState::preparing;
}

void Group::advance(const Step& step) {
    remove_if(step, &Member::is_stranded);
    if (state_ == GroupState::preparing) {
        maybe_complete(step);
    }
    bool const is_formed = state_ != GroupState::preparing;
    if (is_formed && record_ == Record::stored) {
        answer_waiting(step);
    }
    for (Member& member : roster_.members()) {
        bool const waits_for_log = is_formed && record_ != Record::stored && member.waits();
        member.store_by = waits_for_log
                              ? std::min(member.store_by, step.now + step.tuning.commit_timeout)
                              : Time::never();
    }
}

void Group::maybe_complete(const Step& step) {
    bool const all = std::ranges::all_of(members(), &Member::has_joined);
    if (step.now < (all ? settles_at_ : complete_by_)) {
        return;
    }
    step.probes.reached(Probe::member_missed_rebalance, remove_if(step, [](const Member& member) {
                            return !member.has_joined() && !member.instance;
                        }));
    auto const first = std::ranges::find_if(members(), &Member::has_joined);
    if (first == members().end()) {
        complete_by_ = step.now + roster_.rebalance_timeout();  // no member could lead
        return;
    }
    if (const Member* const leader = roster_.find(leader_);
        leader == nullptr || !leader->has_joined()) {
        leader_ = first->id;
    }
    ++generation_;
    protocol_ = roster_.choose_protocol();
    state_ = GroupState::completing;
    record_ = Record::changed;
    for (Member& member : roster_.members()) {
        member.in_generation = true;
        member.assignment.clear();
    }
}

void Group::answer_waiting(const Step& step) {
    Time const sync_by = step.now + roster_.rebalance_timeout();
    for (Member& member : roster_.members()) {
        for (const Caller& caller : std::exchange(member.joining, {})) {
            JoinAnswer answer{caller, KafkaError::none, member.id, generation_, protocol_, leader_};
            if (member.id == leader_) {
                for (const Member& each : members()) {
                    ByteSpan const metadata = metadata_for(each.protocols, protocol_);
                    answer.members.push_back(
                        {each.id, {metadata.begin(), metadata.end()}, each.instance});
                }
            }
            step.answers.joins.push_back(std::move(answer));
            member.knows_id = true;
            member.sync_by = std::min(member.sync_by, sync_by);  // KAFKA-12890
            member.renew_session(step.now);
        }
        if (state_ == GroupState::stable) {
            for (const Caller& caller : std::exchange(member.syncing, {})) {
                step.answers.syncs.push_back(
                    SyncAnswer{caller, KafkaError::none, member.assignment});
                member.renew_session(step.now);
            }
        }
    }
}

bool Group::take_change() {
    if (record_ != Record::changed) {
        return false;
    }
    record_ = Record::taken;
    return true;
}

void Group::on_stored(const Step& step) {
    record_ = Record::stored;
    advance(step);
}

// ---------------------------------------------------------------------------------------------
// A generation

KafkaError Group::hear_from(const Step& step, const Sender& sender, Member*& found) {
    if (KafkaError const error = roster_.identify(sender, found); error != KafkaError::none) {
        return error;
    }
    if (sender.generation != generation_ || !found->in_generation) {
        return KafkaError::illegal_generation;
    }
    found->renew_session(step.now);
    return KafkaError::none;
}

void Group::sync(const Step& step, const Sender& sender, std::vector<Assignment> assignments,
                 const Caller& caller) {
    Member* member = nullptr;
    KafkaError error = hear_from(step, sender, member);
    if (error == KafkaError::none && state_ == GroupState::preparing) {
        error = KafkaError::rebalance_in_progress;
    }
    if (error != KafkaError::none) {
        step.answers.syncs.push_back(SyncAnswer{caller, error});
        return;
    }
    member->syncing.push_back(caller);
    member->sync_by = Time::never();
    if (member->id == leader_ && state_ == GroupState::completing) {
        for (Assignment& assignment : assignments) {
            if (Member* const to = roster_.find(assignment.member)) {
                to->assignment = std::move(assignment.bytes);
            }
        }
        state_ = GroupState::stable;
        record_ = Record::changed;
    } else if (member->id == leader_ && adds_partitions(protocol_type_, members(), assignments)) {
        // Only the leader watches the topics, so one that returns is told that it leads
        // (KAFKA-13435). Its assignment is void, but shows the partitions that came meanwhile.
        prepare(step);
    }
    advance(step);
}

KafkaError Group::heartbeat(const Step& step, const Sender& sender) {
    Member* member = nullptr;
    KafkaError const error = hear_from(step, sender, member);
    return error == KafkaError::none && state_ == GroupState::preparing
               ? KafkaError::rebalance_in_progress
               : error;
}

KafkaError Group::may_commit(const Step& step, const Sender& sender) {
    if (sender.generation < 0 && members().empty()) {
        return KafkaError::none;
    }
    Member* member = nullptr;
    KafkaError const error = hear_from(step, sender, member);
    // While members join again, they commit what they have consumed in their last generation. Once
    // the next one has begun, another member may already read their partitions.
    return error == KafkaError::none && state_ == GroupState::completing
               ? KafkaError::rebalance_in_progress
               : error;
}

// ---------------------------------------------------------------------------------------------
// The end of a membership

KafkaError Group::leave(const Step& step, const Sender& sender) {
    Member* member = nullptr;
    KafkaError const error = roster_.identify(sender, member);
    if (member == nullptr || (error != KafkaError::none && !sender.member.empty())) {
        return error;
    }
    remove_if(step, [member](const Member& each) { return &each == member; });
    advance(step);
    return KafkaError::none;
}

std::size_t Group::remove_if(const Step& step, const std::function<bool(const Member&)>& goes) {
    std::size_t const removed = roster_.remove_if(step, goes);
    if (removed == 0) {
        return 0;
    }
    record_ = Record::changed;
    if (!members().empty()) {
        prepare(step);
        return removed;
    }
    state_ = GroupState::empty;
    protocol_.clear();
    leader_.clear();
    empty_since_ = step.group_time;
    return removed;
}

void Group::on_connection_closed(const Step& step, ConnectionId connection) {
    for (Member& member : roster_.members()) {
        member.drop_requests(step.now, connection);
    }
    advance(step);
}

void Group::refuse_waiting(const Step& step, KafkaError error) {
    for (Member& member : roster_.members()) {
        member.refuse_joins(step, error);
        member.refuse_syncs(step, error);
    }
    advance(step);
}

void Group::on_deadline(const Step& step) {
    for (Member& member : roster_.members()) {
        if (member.store_by <= step.now) {
            step.probes.reached(Probe::generation_not_stored);
            member.refuse_joins(step, KafkaError::coordinator_not_available);
            member.refuse_syncs(step, KafkaError::coordinator_not_available);
        }
    }
    step.probes.reached(Probe::member_missed_sync, remove_if(step, [&](const Member& member) {
                            return !member.waits() && member.sync_by <= step.now;
                        }));
    step.probes.reached(Probe::member_session_ended, remove_if(step, [&](const Member& member) {
                            return !member.waits() && member.silent_until <= step.now;
                        }));
    advance(step);
}

Time Group::next_deadline() const {
    Time deadline = Time::never();
    bool all = true;
    for (const Member& member : members()) {
        all = all && member.has_joined();
        deadline =
            std::min(deadline, member.waits() ? member.store_by
                                              : std::min(member.silent_until, member.sync_by));
    }
    return state_ == GroupState::preparing ? std::min(deadline, all ? settles_at_ : complete_by_)
                                           : deadline;
}

}  // namespace broker::groups
