// Finds the group of each request, names new members, and keeps the indexes.
#include "broker_core/groups/coordinator.h"

#include "broker_core/base/check.h"
#include "broker_core/base/hash.h"

#include <fmt/core.h>

#include <algorithm>
#include <optional>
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

// With the rest of its batch, a generation stays below the size of the largest message.
Coordinator::Coordinator(std::uint64_t seed, const Tuning& tuning, Probes& probes)
    : tuning_{tuning.groups},
      probes_{probes},
      seed_{seed},
      generations_{tuning.broker.message_max_bytes / 2} {}

const Group* Coordinator::find(std::string_view group) const {
    auto const at = groups_.find(group);
    return at != groups_.end() ? &at->second : nullptr;
}

template <class Act>
void Coordinator::change(Time now, std::string_view group, Act act) {
    auto at = groups_.find(group);
    if (at == groups_.end()) {
        at = groups_.emplace(group, Group{}).first;
    }
    auto& [name, changed] = *at;
    deadlines_.erase({changed.next_deadline(), name});
    std::size_t const joins = answers_.joins.size();
    std::size_t const syncs = answers_.syncs.size();
    bool const had_members = !changed.members().empty();
    act(changed, Step{now, expiry_.group_time(now), tuning_, answers_, probes_});
    for (const JoinAnswer& answer : std::span{answers_.joins}.subspan(joins)) {
        waiting_.erase(answer.to);
    }
    for (const SyncAnswer& answer : std::span{answers_.syncs}.subspan(syncs)) {
        waiting_.erase(answer.to);
    }
    if (!changed.members().empty()) {
        expiry_.cancel(name);
    } else if (had_members) {
        expiry_.review_by(name, Time{});
    }
    if (changed.state() == GroupState::empty && changed.generation() == 0) {
        groups_.erase(at);
        return;
    }
    if (changed.generation() != 0 && changed.take_change()) {
        if (!generations_.set(name, changed)) {
            probes_.reached(Probe::generation_too_large);
        }
        unstored_[name] = ++revision_;
    }
    deadlines_.emplace(changed.next_deadline(), name);
}

void Coordinator::erase(std::string_view group) {
    expiry_.cancel(group);
    auto const at = groups_.find(group);
    if (at == groups_.end()) {
        return;
    }
    const auto& [name, erased] = *at;
    CHECK(erased.state() == GroupState::empty);
    generations_.erase(name);
    deadlines_.erase({erased.next_deadline(), name});
    unstored_.erase(name);
    groups_.erase(at);
}

void Coordinator::resume(Time now) {
    std::map<std::string, Generation> generations = generations_.generations();
    Time latest = offsets_.group_time();
    for (const auto& [name, generation] : generations) {
        latest = std::max(latest, generation.empty_since.value_or(latest));
    }
    expiry_ = Expiry{now, latest, tuning_};
    for (const auto& [name, offsets] : offsets_.groups()) {
        expiry_.review_by(name, Time{});
    }
    for (auto& stored : generations) {
        expiry_.review_by(stored.first, Time{});
        change(now, stored.first, [&](Group& found, const Step& step) {
            found.resume(step, std::move(stored.second));
        });
    }
}

std::string Coordinator::next_id(std::string_view name) {
    ++named_;
    return fmt::format("{}-{:016x}", id_prefix_of(name), mix64(fold64(seed_, named_)));
}

void Coordinator::join(Time now, std::string_view group, JoinRequest request,
                       const Caller& caller) {
    bool const lasts =
        request.session_timeout > Duration{} && request.session_timeout <= longest_session;
    if (!lasts) {
        answers_.joins.push_back(
            JoinAnswer{caller, KafkaError::invalid_session_timeout, std::move(request.member)});
        return;
    }
    std::optional<NewId> new_id;
    if (request.instance) {  // it identifies the consumer, so no second request can add a member
        if (request.member.empty()) {
            new_id = NewId{next_id(*request.instance)};
        }
    } else if (request.member.empty()) {
        new_id = NewId{next_id(request.client)};
        if (request.can_learn_id_first) {
            probes_.reached(Probe::member_id_required);
            pending_ids_.add(now, group, new_id->id, request.session_timeout);
            answers_.joins.push_back(
                JoinAnswer{caller, KafkaError::member_id_required, new_id->id});
            return;
        }
    } else if (pending_ids_.take(now, group, request.member)) {
        new_id = NewId{.id = request.member, .is_known = true};
    }
    waiting_.emplace(caller, group);
    change(now, group, [&](Group& found, const Step& step) {
        found.join(step, std::move(request), std::move(new_id), caller);
    });
}

void Coordinator::sync(Time now, std::string_view group, const Sender& sender,
                       std::vector<Assignment> assignments, const Caller& caller) {
    waiting_.emplace(caller, group);
    change(now, group, [&](Group& found, const Step& step) {
        found.sync(step, sender, std::move(assignments), caller);
    });
}

KafkaError Coordinator::heartbeat(Time now, std::string_view group, const Sender& sender) {
    KafkaError error{};
    change(now, group,
           [&](Group& found, const Step& step) { error = found.heartbeat(step, sender); });
    return error;
}

KafkaError Coordinator::leave(Time now, std::string_view group, const Sender& sender) {
    if (pending_ids_.take(now, group, sender.member)) {
        return KafkaError::none;
    }
    KafkaError error{};
    change(now, group, [&](Group& found, const Step& step) { error = found.leave(step, sender); });
    return error;
}

KafkaError Coordinator::may_commit(Time now, std::string_view group, const Sender& sender) {
    if (sender.generation >= 0 && find(group) == nullptr && offsets_.find(group) == nullptr) {
        return KafkaError::illegal_generation;  // as Kafka 3 answers for an unknown group
    }
    KafkaError error{};
    change(now, group,
           [&](Group& found, const Step& step) { error = found.may_commit(step, sender); });
    return error;
}

void Coordinator::on_stored(Time now, std::uint64_t revision) {
    std::vector<std::string_view> stored;
    for (const auto& [group, changed_in] : unstored_) {
        if (changed_in <= revision) {
            stored.push_back(group);
        }
    }
    for (std::string_view const group : stored) {
        unstored_.erase(group);
        change(now, group, [](Group& found, const Step& step) { found.on_stored(step); });
    }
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
        change(now, group, [&](Group& found, const Step& step) {
            found.on_connection_closed(step, connection);
        });
    }
}

void Coordinator::on_deadline(Time now) {
    std::vector<std::string_view> due;
    for (auto at = deadlines_.begin(); at != deadlines_.end() && at->first <= now; ++at) {
        due.push_back(at->second);
    }
    for (std::string_view const group : due) {
        change(now, group, [](Group& found, const Step& step) { found.on_deadline(step); });
    }
}

Time Coordinator::end_of(const CommittedOffset& committed, Time empty_since) const {
    // Kafka counts from the departure alone, and so may delete an offset right after its commit.
    return committed.retention
               ? committed.committed_at + *committed.retention
               : std::max(committed.committed_at, empty_since) + tuning_.offsets_retention;
}

void Coordinator::stamp(Time now, std::string_view group, CommittedOffset& committed) {
    committed.committed_at = expiry_.group_time(now);
    if (const Group* const found = find(group); found == nullptr || found->members().empty()) {
        expiry_.review_by(group, end_of(committed, Time{}));
    }
}

std::vector<Bytes> Coordinator::expire(Time now, std::int64_t now_ms,
                                       const std::deque<PendingBatch>& pending) {
    Time const time = expiry_.group_time(now);
    std::set<OffsetKey> const unapplied = keys_of(pending);
    OffsetBatches batches{tuning_};
    std::vector<std::pair<std::string, Time>> reviews;
    std::uint64_t left = tuning_.rewrite_portion_bytes;
    for (std::optional<std::string> name; left > 0 && (name = expiry_.take_due(now));) {
        const Group* const group = find(*name);
        Time const since = group != nullptr ? group->empty_since() : Time{};
        auto const first = unapplied.lower_bound({*name, {}});
        // The group stays due until the table has its pending records, and these deletions.
        Time next = first != unapplied.end() && first->first == *name ? time : Time::never();
        if (const OffsetTable::OfGroup* const offsets = offsets_.find(*name)) {
            for (const auto& [of, committed] : *offsets) {
                Time const end = end_of(committed, since);
                next = earlier(next, end);
                if (end <= time && left > 0 && !unapplied.contains({*name, of})) {
                    probes_.reached(Probe::offset_expired);
                    batches.erase(*name, of, now_ms);
                    left -= std::min(left, record_bytes(*name, of, committed));
                }
            }
        } else if (group == nullptr && next > time) {
            continue;
        } else if (next > time) {
            next = since + std::min(tuning_.empty_retention, tuning_.offsets_retention);
            if (next <= time) {
                probes_.reached(Probe::group_expired);
                erase(*name);
                continue;
            }
        }
        reviews.emplace_back(std::move(*name), next);
    }
    for (const auto& [name, at] : reviews) {
        expiry_.review_by(name, at);
    }
    if (expiry_.take_mark(now)) {
        batches.mark(time, now_ms);
    }
    return batches.take();
}

void Coordinator::refuse_waiting(Time now, KafkaError error) {
    while (!waiting_.empty()) {
        std::string const group = std::move(waiting_.extract(waiting_.begin()).mapped());
        change(now, group,
               [&](Group& found, const Step& step) { found.refuse_waiting(step, error); });
    }
}

}  // namespace broker::groups
