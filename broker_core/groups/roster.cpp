// Every query visits all members.
#include "broker_core/groups/roster.h"

#include "broker_core/base/check.h"

#include <algorithm>
#include <map>
#include <utility>

namespace broker::groups {
namespace {

/// The most bytes that a Member or a JoinRequest takes in the member list, under any protocol.
template <class Consumer>
std::size_t listed_bytes(std::string_view id, const Consumer& consumer) {
    constexpr std::size_t lengths_bytes = 8;  // of the id, the instance id and the metadata
    std::size_t largest = 0;
    for (const Protocol& protocol : consumer.protocols) {
        largest = std::max(largest, protocol.metadata.size());
    }
    return lengths_bytes + id.size() + (consumer.instance ? consumer.instance->size() : 0) +
           largest;
}

}  // namespace

void Member::update(JoinRequest request) {
    client = std::move(request.client);
    host = std::move(request.host);
    session_timeout = request.session_timeout;
    rebalance_timeout = request.rebalance_timeout;
    protocols = std::move(request.protocols);
    is_resumed = false;
}

void Member::refuse_joins(const Step& step, KafkaError error) {
    for (const Caller& caller : std::exchange(joining, {})) {
        step.answers.joins.push_back(JoinAnswer{caller, error, knows_id ? id : std::string{}});
        on_request_ended(step.now);
    }
}

void Member::refuse_syncs(const Step& step, KafkaError error) {
    for (const Caller& caller : std::exchange(syncing, {})) {
        step.answers.syncs.push_back(SyncAnswer{caller, error});
        on_request_ended(step.now);
    }
}

void Member::drop_requests(Time now, ConnectionId closed) {
    auto const is_closed = [=](const Caller& caller) { return caller.connection == closed; };
    if (std::erase_if(joining, is_closed) + std::erase_if(syncing, is_closed) > 0) {
        on_request_ended(now);
    }
}

void Member::on_request_ended(Time now) {
    renew_session(now);
    store_by = Time::never();
}

Member* Roster::find(std::string_view id) {
    auto const at = std::ranges::find(members_, id, &Member::id);
    return at != members_.end() ? &*at : nullptr;
}

Member* Roster::find_instance(std::string_view instance) {
    auto const at = std::ranges::find_if(
        members_, [&](const Member& member) { return member.instance == instance; });
    return at != members_.end() ? &*at : nullptr;
}

KafkaError Roster::identify(const Sender& sender, Member*& found) {
    found = sender.instance ? find_instance(*sender.instance) : find(sender.member);
    return found == nullptr             ? KafkaError::unknown_member_id
           : found->id != sender.member ? KafkaError::fenced_instance_id
                                        : KafkaError::none;
}

std::size_t Roster::remove_if(const Step& step, const std::function<bool(const Member&)>& goes) {
    if (std::ranges::none_of(members_, goes)) {
        return 0;
    }
    std::vector<Member> kept;
    for (Member& member : members_) {
        if (goes(member)) {
            member.refuse_joins(step, KafkaError::unknown_member_id);
            member.refuse_syncs(step, KafkaError::unknown_member_id);
        } else {
            kept.push_back(std::move(member));
        }
    }
    std::size_t const removed = members_.size() - kept.size();
    members_ = std::move(kept);
    return removed;
}

std::optional<std::set<std::string_view>> Roster::common_protocols(const Member* except) const {
    std::optional<std::set<std::string_view>> common;
    const Member* last = nullptr;  // that narrowed them down
    for (const Member& member : members_) {
        // Most members of a group name the same protocols.
        if (&member == except ||
            (last != nullptr && std::ranges::equal(member.protocols, last->protocols, {},
                                                   &Protocol::name, &Protocol::name))) {
            continue;
        }
        std::set<std::string_view> kept;
        for (const Protocol& protocol : member.protocols) {
            if (!common || common->contains(protocol.name)) {
                kept.insert(protocol.name);
            }
        }
        common = std::move(kept);
        last = &member;
    }
    return common;
}

bool Roster::shares_protocol(const std::vector<Protocol>& protocols, const Member* except) const {
    std::optional<std::set<std::string_view>> const common = common_protocols(except);
    return std::ranges::any_of(
        protocols, [&](const Protocol& each) { return !common || common->contains(each.name); });
}

std::string Roster::choose_protocol() const {
    std::optional<std::set<std::string_view>> const common = common_protocols(nullptr);
    CHECK(common.has_value());
    std::map<std::string_view, std::size_t> votes_for;
    for (const Member& member : members_) {
        auto const first = std::ranges::find_if(
            member.protocols, [&](const Protocol& each) { return common->contains(each.name); });
        CHECK(first != member.protocols.end());  // no member joins without a common protocol
        ++votes_for[first->name];
    }
    // Of those with equal votes, the oldest member's preference wins.
    return std::ranges::max_element(members_.front().protocols, {},
                                    [&](const Protocol& each) { return votes_for[each.name]; })
        ->name;
}

std::size_t Roster::listed_bytes_with(std::string_view id, const JoinRequest& request,
                                      const Member* except) const {
    std::size_t bytes = listed_bytes(id, request);
    for (const Member& member : members_) {
        bytes += &member == except ? 0 : listed_bytes(member.id, member);
    }
    return bytes;
}

Duration Roster::rebalance_timeout() const {
    Duration longest{};
    for (const Member& member : members_) {
        longest = std::max(longest, member.rebalance_timeout);
    }
    return longest;
}

}  // namespace broker::groups
