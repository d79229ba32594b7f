// Membership and generations of one consumer group.
#include "broker_core/groups/group.h"

#include "broker_core/base/check.h"

#include <algorithm>
#include <map>
#include <utility>

namespace broker::groups {
namespace {

void refuse(const Caller& caller, std::string member, KafkaError error, Answers& answers) {
    JoinAnswer answer;
    answer.to = caller;
    answer.error = error;
    answer.member = std::move(member);
    answers.joins.push_back(std::move(answer));
}

void refuse_syncs(Member& member, KafkaError error, Answers& answers) {
    for (const Caller& caller : std::exchange(member.syncing, {})) {
        answers.syncs.push_back(SyncAnswer{caller, error, {}});
    }
}

void refuse_requests(Member& member, KafkaError error, Answers& answers) {
    for (const Caller& caller : std::exchange(member.joining, {})) {
        refuse(caller, member.id, error, answers);
    }
    refuse_syncs(member, error, answers);
}

/// Returns whether that was the last of the callers.
bool drop_callers(std::vector<Caller>& callers, ConnectionId connection) {
    auto const is_closed = [=](const Caller& caller) { return caller.connection == connection; };
    return std::erase_if(callers, is_closed) > 0 && callers.empty();
}

/// What a member takes in the leader's JoinGroup response, whichever protocol the group chooses.
std::size_t listed_bytes(std::string_view id, const std::vector<Protocol>& protocols) {
    constexpr std::size_t lengths_bytes = 8;  // of the id, the instance id and the metadata
    std::size_t largest = 0;
    for (const Protocol& protocol : protocols) {
        largest = std::max(largest, protocol.metadata.size());
    }
    return lengths_bytes + id.size() + largest;
}

}  // namespace

ByteSpan Member::metadata_for(std::string_view protocol) const {
    auto const at = std::ranges::find(protocols, protocol, &Protocol::name);
    return at != protocols.end() ? ByteSpan{at->metadata} : ByteSpan{};
}

Member* Group::find(std::string_view member) {
    auto const at = std::find_if(members_.begin(), members_.end(),
                                 [&](const Member& each) { return each.id == member; });
    return at != members_.end() ? &*at : nullptr;
}

std::set<std::string_view> Group::common_protocols() const {
    std::set<std::string_view> common;
    for (const Member& member : members_) {
        // Most members of a group name the same protocols.
        if (&member != &members_.front() &&
            std::ranges::equal(member.protocols, members_.front().protocols, {}, &Protocol::name,
                               &Protocol::name)) {
            continue;
        }
        std::set<std::string_view> kept;
        for (const Protocol& protocol : member.protocols) {
            if (&member == &members_.front() || common.contains(protocol.name)) {
                kept.insert(protocol.name);
            }
        }
        common = std::move(kept);
    }
    return common;
}

bool Group::shares_protocol(const std::vector<Protocol>& protocols) const {
    std::set<std::string_view> const common = common_protocols();
    return std::ranges::any_of(protocols,
                               [&](const Protocol& each) { return common.contains(each.name); });
}

std::size_t Group::listed_bytes_without(const Member* except) const {
    std::size_t bytes = 0;
    for (const Member& member : members_) {
        bytes += &member == except ? 0 : listed_bytes(member.id, member.protocols);
    }
    return bytes;
}

void Group::resume(Time now, Generation generation) {
    CHECK(state_ == GroupState::empty && !generation.members.empty());
    state_ = GroupState::stable;
    is_resumed_ = true;
    generation_ = generation.number;
    protocol_type_ = std::move(generation.protocol_type);
    protocol_ = std::move(generation.protocol);
    leader_ = std::move(generation.leader);
    members_ = std::move(generation.members);
    for (Member& member : members_) {
        member.silent_until = now + member.session_timeout;
    }
}

// ---------------------------------------------------------------------------------------------
// Join

void Group::join(Time now, JoinRequest request, std::string new_member, const Caller& caller,
                 Answers& answers) {
    bool const is_new = request.member.empty();
    Member* member = find(request.member);
    if (!is_new && member == nullptr) {
        refuse(caller, std::move(request.member), KafkaError::unknown_member_id, answers);
        return;
    }
    bool const fits = !request.protocols.empty() && !request.protocol_type.empty() &&
                      (members_.empty() || (request.protocol_type == protocol_type_ &&
                                            shares_protocol(request.protocols)));
    if (!fits && is_resumed_ && is_new && request.protocol_type == protocol_type_) {
        // The members name all their protocols when they join again; then it may fit.
        if (state_ == GroupState::stable) {
            prepare(now, answers);
        }
        refuse(caller, {}, KafkaError::coordinator_load_in_progress, answers);
        return;
    }
    if (!fits) {
        refuse(caller, std::move(request.member), KafkaError::inconsistent_group_protocol, answers);
        return;
    }
    std::size_t const own_bytes =
        listed_bytes(is_new ? new_member : request.member, request.protocols);
    if (listed_bytes_without(member) + own_bytes > tuning_.member_list_max_bytes) {
        refuse(caller, std::move(request.member), KafkaError::group_max_size_reached, answers);
        return;
    }
    bool const repeats = !is_new && member->protocols == request.protocols;
    if (is_new) {
        if (members_.empty()) {
            protocol_type_ = std::move(request.protocol_type);
        }
        member = &members_.emplace_back();
        member->id = std::move(new_member);
    }
    member->client = std::move(request.client);
    member->host = std::move(request.host);
    member->session_timeout = request.session_timeout;
    member->rebalance_timeout = request.rebalance_timeout;
    member->protocols = std::move(request.protocols);
    // The answer to an earlier attempt was lost, or the leader wants nothing new.
    bool const knows_generation =
        repeats && (state_ == GroupState::completing ||
                    (state_ == GroupState::stable && member->id != leader_));
    if (knows_generation) {
        answer_join(now, *member, caller, answers);
        return;
    }
    member->joining.push_back(caller);
    if (state_ != GroupState::preparing) {
        prepare(now, answers);
    }
    maybe_complete(now, answers);
}

void Group::prepare(Time now, Answers& answers) {
    for (Member& member : members_) {
        if (!member.syncing.empty()) {
            refuse_syncs(member, KafkaError::rebalance_in_progress, answers);
            member.silent_until = now + member.session_timeout;
        }
    }
    settles_at_ = state_ == GroupState::empty ? now + tuning_.initial_delay : now;
    Duration longest{};
    for (const Member& member : members_) {
        longest = std::max(longest, member.rebalance_timeout);
    }
    complete_by_ = std::max(settles_at_, now + longest);
    state_ = GroupState::preparing;
}

void Group::maybe_complete(Time now, Answers& answers) {
    bool const all = std::ranges::all_of(members_, &Member::has_joined);
    if (state_ != GroupState::preparing || now < settles_at_ || (!all && now < complete_by_)) {
        return;
    }
    std::erase_if(members_, [](const Member& member) { return !member.has_joined(); });
    complete_by_ = Time::never();
    ++generation_;
    is_resumed_ = false;
    if (members_.empty()) {
        state_ = GroupState::empty;
        protocol_.clear();
        leader_.clear();
        return;
    }
    choose_protocol();
    if (find(leader_) == nullptr) {
        leader_ = members_.front().id;
    }
    state_ = GroupState::completing;
    complete_by_ = now;
    for (Member& member : members_) {
        complete_by_ =
            std::max({complete_by_, now + member.rebalance_timeout, now + member.session_timeout});
        member.assignment.clear();
        for (const Caller& caller : std::exchange(member.joining, {})) {
            answer_join(now, member, caller, answers);
        }
    }
}

/// Each member votes for the first of its protocols that all support.
void Group::choose_protocol() {
    std::set<std::string_view> const common = common_protocols();
    std::map<std::string_view, std::size_t> votes_for;
    for (const Member& member : members_) {
        auto const first = std::ranges::find_if(
            member.protocols, [&](const Protocol& each) { return common.contains(each.name); });
        if (first != member.protocols.end()) {
            ++votes_for[first->name];
        }
    }
    std::size_t most = 0;
    for (const Protocol& candidate : members_.front().protocols) {
        std::size_t const votes = votes_for[candidate.name];
        if (votes > most) {
            most = votes;
            protocol_ = candidate.name;
        }
    }
}

void Group::answer_join(Time now, Member& member, const Caller& caller, Answers& answers) const {
    member.silent_until = now + member.session_timeout;
    JoinAnswer answer;
    answer.to = caller;
    answer.generation = generation_;
    answer.protocol = protocol_;
    answer.leader = leader_;
    answer.member = member.id;
    if (member.id == leader_) {
        for (const Member& each : members_) {
            ByteSpan const metadata = each.metadata_for(protocol_);
            answer.members.push_back(Protocol{each.id, Bytes{metadata.begin(), metadata.end()}});
        }
    }
    answers.joins.push_back(std::move(answer));
}

// ---------------------------------------------------------------------------------------------
// A generation

KafkaError Group::check(std::string_view member, std::int32_t generation, Member*& found) {
    found = find(member);
    return found == nullptr            ? KafkaError::unknown_member_id
           : generation != generation_ ? KafkaError::illegal_generation
                                       : KafkaError::none;
}

void Group::sync(Time now, std::string_view member, std::int32_t generation,
                 std::vector<Assignment> assignments, const Caller& caller, Answers& answers) {
    Member* found = nullptr;
    KafkaError error = check(member, generation, found);
    if (error == KafkaError::none && state_ == GroupState::preparing) {
        error = KafkaError::rebalance_in_progress;
    }
    if (error != KafkaError::none) {
        answers.syncs.push_back(SyncAnswer{caller, error, {}});
        return;
    }
    found->silent_until = now + found->session_timeout;
    if (state_ == GroupState::stable) {
        answers.syncs.push_back(
            SyncAnswer{caller, KafkaError::none, found->assignment, found->id, generation_});
        return;
    }
    found->syncing.push_back(caller);
    if (member != leader_) {
        return;
    }
    for (Assignment& assignment : assignments) {
        if (Member* const to = find(assignment.member)) {
            to->assignment = std::move(assignment.bytes);
        }
    }
    state_ = GroupState::stable;
    complete_by_ = Time::never();
    for (Member& each : members_) {
        for (const Caller& waiting : std::exchange(each.syncing, {})) {
            answers.syncs.push_back(
                SyncAnswer{waiting, KafkaError::none, each.assignment, each.id, generation_});
            each.silent_until = now + each.session_timeout;
        }
    }
}

KafkaError Group::heartbeat(Time now, std::string_view member, std::int32_t generation) {
    Member* found = nullptr;
    KafkaError const error = check(member, generation, found);
    if (error != KafkaError::none) {
        return error;
    }
    found->silent_until = now + found->session_timeout;
    return state_ == GroupState::preparing ? KafkaError::rebalance_in_progress : KafkaError::none;
}

KafkaError Group::may_commit(Time now, std::string_view member, std::int32_t generation) {
    if (generation < 0 && members_.empty()) {
        return KafkaError::none;
    }
    Member* found = nullptr;
    KafkaError const error = check(member, generation, found);
    if (error != KafkaError::none) {
        return error;
    }
    found->silent_until = now + found->session_timeout;
    // While members join again, they commit what they have consumed in their last generation. Once
    // the next one has begun, another member may already read their partitions.
    return state_ == GroupState::completing ? KafkaError::rebalance_in_progress : KafkaError::none;
}

// ---------------------------------------------------------------------------------------------
// The end of a membership

KafkaError Group::leave(Time now, std::string_view member, Answers& answers) {
    if (find(member) == nullptr) {
        return KafkaError::unknown_member_id;
    }
    remove(now, {std::string{member}}, answers);
    return KafkaError::none;
}

void Group::remove(Time now, const std::vector<std::string>& ids, Answers& answers) {
    if (ids.empty()) {
        return;
    }
    for (const std::string& id : ids) {
        auto const at = std::ranges::find(members_, id, &Member::id);
        CHECK(at != members_.end());
        refuse_requests(*at, KafkaError::unknown_member_id, answers);
        members_.erase(at);
    }
    if (state_ != GroupState::preparing) {
        prepare(now, answers);
    }
    maybe_complete(now, answers);
}

void Group::on_connection_closed(Time now, ConnectionId connection, Answers& answers) {
    std::vector<std::string> lost;
    for (Member& member : members_) {
        if (drop_callers(member.joining, connection)) {
            if (member.silent_until == Time{}) {  // no answer ever told the member its id
                lost.push_back(member.id);
            }
            member.silent_until = now + member.session_timeout;
        }
        if (drop_callers(member.syncing, connection)) {
            member.silent_until = now + member.session_timeout;
        }
    }
    remove(now, lost, answers);
}

void Group::on_deadline(Time now, Answers& answers) {
    bool const lacks_assignment = state_ == GroupState::completing && complete_by_ <= now;
    std::vector<std::string> silent;
    for (const Member& member : members_) {
        if (!member.waits() && (member.silent_until <= now || lacks_assignment)) {
            silent.push_back(member.id);
        }
    }
    remove(now, silent, answers);
    maybe_complete(now, answers);
}

void Group::refuse_waiting(KafkaError error, Answers& answers) {
    for (Member& member : members_) {
        refuse_requests(member, error, answers);
    }
}

Time Group::next_deadline() const {
    Time deadline = Time::never();
    bool all = true;
    for (const Member& member : members_) {
        all = all && member.has_joined();
        deadline = member.waits() ? deadline : std::min(deadline, member.silent_until);
    }
    return std::min(deadline, state_ == GroupState::preparing && all ? settles_at_ : complete_by_);
}

}  // namespace broker::groups
