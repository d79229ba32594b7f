// Finds the group of each request, and drops groups without members.
#include "broker_core/groups/coordinator.h"

#include "broker_core/base/hash.h"

#include <fmt/core.h>

#include <algorithm>
#include <span>
#include <utility>
#include <vector>

namespace broker::groups {
namespace {

constexpr Duration longest_session = 1800_s;  // Kafka's group.max.session.timeout.ms
/// Of a client's name in the ids of its members, which must fit a STRING.
constexpr std::size_t name_max_bytes = 200;

/// Ends between two characters, since clients decode ids as UTF-8.
std::string_view id_prefix_of(std::string_view name) {
    std::size_t length = std::min(name.size(), name_max_bytes);
    auto const continues = [&] {
        return (static_cast<unsigned char>(name[length]) & 0xc0U) == 0x80U;
    };
    while (length > 0 && length < name.size() && continues()) {
        --length;
    }
    return name.substr(0, length);
}

}  // namespace

const Group* Coordinator::find(std::string_view group) const {
    auto const at = groups_.find(group);
    return at != groups_.end() ? &at->second : nullptr;
}

template <class Act>
void Coordinator::change(std::string_view group, Act act) {
    auto at = groups_.find(group);
    if (at == groups_.end()) {
        at = groups_.emplace(group, Group{tuning_}).first;
    }
    auto& [name, changed] = *at;
    deadlines_.erase({changed.next_deadline(), name});
    GroupState const before = changed.state();
    std::size_t const joins = answers_.joins.size();
    std::size_t const syncs = answers_.syncs.size();
    act(changed);
    for (const JoinAnswer& answer : std::span{answers_.joins}.subspan(joins)) {
        waiting_.erase(answer.to);
    }
    for (SyncAnswer& answer : std::span{answers_.syncs}.subspan(syncs)) {
        answer.group = name;
        waiting_.erase(answer.to);
    }
    if (before == GroupState::completing && changed.state() == GroupState::stable) {
        generations_.set(name, changed.generation());
    }
    if (changed.state() == GroupState::empty) {
        generations_.erase(name);
        groups_.erase(at);
        return;
    }
    deadlines_.emplace(changed.next_deadline(), name);
}

void Coordinator::resume(Time now) {
    generations_.begin_term();
    for (auto& stored : generations_.generations()) {
        change(stored.first, [&](Group& found) { found.resume(now, std::move(stored.second)); });
    }
}

void Coordinator::join(Time now, std::string_view group, JoinRequest request,
                       const Caller& caller) {
    bool const lasts =
        request.session_timeout > Duration{} && request.session_timeout <= longest_session;
    KafkaError const error = group.empty() ? KafkaError::invalid_group_id
                             : !lasts      ? KafkaError::invalid_session_timeout
                                           : KafkaError::none;
    if (error != KafkaError::none) {
        JoinAnswer answer;
        answer.to = caller;
        answer.error = error;
        answer.member = std::move(request.member);
        answers_.joins.push_back(std::move(answer));
        return;
    }
    ++named_;
    std::string id =
        fmt::format("{}-{:016x}", id_prefix_of(request.client), mix64(fold64(seed_, named_)));
    waiting_.emplace(caller, group);
    change(group, [&](Group& found) {
        found.join(now, std::move(request), std::move(id), caller, answers_);
    });
}

void Coordinator::sync(Time now, std::string_view group, std::string_view member,
                       std::int32_t generation, std::vector<Assignment> assignments,
                       const Caller& caller) {
    waiting_.emplace(caller, group);
    change(group, [&](Group& found) {
        found.sync(now, member, generation, std::move(assignments), caller, answers_);
    });
}

KafkaError Coordinator::heartbeat(Time now, std::string_view group, std::string_view member,
                                  std::int32_t generation) {
    KafkaError error{};
    change(group, [&](Group& found) { error = found.heartbeat(now, member, generation); });
    return error;
}

KafkaError Coordinator::leave(Time now, std::string_view group, std::string_view member) {
    KafkaError error{};
    change(group, [&](Group& found) { error = found.leave(now, member, answers_); });
    return error;
}

KafkaError Coordinator::may_commit(Time now, std::string_view group, std::string_view member,
                                   std::int32_t generation) {
    KafkaError error{};
    change(group, [&](Group& found) { error = found.may_commit(now, member, generation); });
    return error;
}

void Coordinator::on_connection_closed(Time now, ConnectionId connection) {
    auto const first = waiting_.lower_bound(Caller{connection, 0});
    auto const end = waiting_.upper_bound(Caller{connection, UINT64_MAX});
    std::set<std::string> groups;
    for (auto at = first; at != end; ++at) {
        groups.insert(at->second);
    }
    waiting_.erase(first, end);
    for (const std::string& group : groups) {
        change(group, [&](Group& found) { found.on_connection_closed(now, connection, answers_); });
    }
}

void Coordinator::on_deadline(Time now) {
    std::vector<std::string_view> due;
    for (auto at = deadlines_.begin(); at != deadlines_.end() && at->first <= now; ++at) {
        due.push_back(at->second);
    }
    for (std::string_view const group : due) {
        change(group, [&](Group& found) { found.on_deadline(now, answers_); });
    }
}

void Coordinator::refuse_waiting(KafkaError error) {
    while (!waiting_.empty()) {
        std::string const group = std::move(waiting_.extract(waiting_.begin()).mapped());
        change(group, [&](Group& found) { found.refuse_waiting(error, answers_); });
    }
}

}  // namespace broker::groups
