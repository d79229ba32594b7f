// Finds the role and the group of every process, then deals the ops to the groups.
#include "reports/judge/group_roster.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

namespace brokersim::reports {

namespace {

bool needs_group(const History::Op& op) {
    bool const has_plain_form = op.kind == OpKind::assign || op.kind == OpKind::subscribe;
    return is_group_kind(op.kind) && (!has_plain_form || op.details != none);
}

/// Removes and returns the invocation that `done` completes: the latest one, or for a commit the
/// latest one with the same offsets, because clients pipeline commits.
std::uint32_t take_invocation(const History& history, const History::Op& done,
                              std::vector<std::uint32_t>& open) {
    if (open.empty()) {
        return none;
    }
    auto found = std::find_if(open.rbegin(), open.rend(), [&](std::uint32_t position) {
        return done.kind != OpKind::commit ||
               std::ranges::is_permutation(history.key_offsets(history.ops()[position]),
                                           history.key_offsets(done));
    });
    found = found == open.rend() ? open.rbegin() : found;
    std::uint32_t const position = *found;
    open.erase(std::next(found).base());
    return position;
}

}  // namespace

bool may_have_expired(const History& history, std::uint32_t since, std::uint32_t now) {
    std::int64_t const retention_ms = history.config.offsets_retention_ms;
    std::int64_t const begin = history.ops()[since].time;
    std::int64_t const end = history.ops()[now].time;
    return retention_ms != absent &&
           (begin == absent || end == absent || end >= begin + retention_ms * 1'000'000);
}

History::Membership membership_of(const History& history, const Call& call) {
    History::Membership const first = history.membership_of(history.ops()[call.began()]);
    History::Membership last = history.membership_of(history.ops()[call.last_op()]);
    last.group = last.group == none ? first.group : last.group;
    last.member = last.member == none ? first.member : last.member;
    last.generation = last.generation == absent ? first.generation : last.generation;
    return last;
}

std::optional<Malformed> Roster::build(const History& history) {
    find_roles(history);
    if (auto flaw = assume_groups(history)) {
        return flaw;
    }
    if (!groups_.empty()) {
        collect_calls(history);
    }
    return std::nullopt;
}

std::uint32_t Roster::group_named(TextId name) {
    group_of_name_.resize(std::max(group_of_name_.size(), name + std::size_t{1}), none);
    if (group_of_name_[name] == none) {
        group_of_name_[name] = static_cast<std::uint32_t>(groups_.size());
        groups_.emplace_back().name = name;
    }
    return group_of_name_[name];
}

void Roster::find_roles(const History& history) {
    roles_.resize(history.names.process_count());
    for (std::uint32_t position = 0; position < history.ops().size(); ++position) {
        const History::Op& op = history.ops()[position];
        Role& role = roles_[op.process];
        role.consumes |= op.kind == OpKind::poll;
        if (!is_group_kind(op.kind)) {
            see_broker_op(history, position);
            continue;
        }
        role.subscribes |= op.kind == OpKind::subscribe;
        role.assigns |= op.kind == OpKind::assign;
        role.consumes |=
            op.is_transactional || (op.kind != OpKind::commit && op.kind != OpKind::committed &&
                                    op.kind != OpKind::delete_group);
        role.needs_group |= needs_group(op);
        has_commits_ |= op.kind == OpKind::commit;
        if (TextId const name = history.membership_of(op).group; name != none) {
            std::uint32_t const group = group_named(name);
            role.group = role.group == none ? group : role.group;
        }
    }
}

void Roster::see_broker_op(const History& history, std::uint32_t position) {
    const History::Op& op = history.ops()[position];
    auto const covers_offsets = [&] {
        return op.key == no_key ||
               history.names.key_text(op.key).starts_with("__consumer_offsets/");
    };
    if (op.kind == OpKind::budget_exceeded && covers_offsets() && history.excuses(op)) {
        offsets_lost_ = std::min(offsets_lost_, position);
    } else if (op.kind == OpKind::crash || (op.kind == OpKind::leader && covers_offsets())) {
        failovers_.push_back(position);
    }
}

std::optional<Malformed> Roster::assume_groups(const History& history) {
    if (groups_.size() > 1) {
        auto const& ops = history.ops();
        auto const lost = std::ranges::find_if(ops, [&](const History::Op& op) {
            return needs_group(op) && roles_[op.process].group == none;
        });
        if (lost == ops.end()) {
            return std::nullopt;
        }
        auto const position = static_cast<std::uint32_t>(lost - ops.begin());
        return Malformed{position, fmt::format("op {} ({}) needs a \"group\": its process names "
                                               "none, and the history has {} groups",
                                               position, word_for(lost->kind), groups_.size())};
    }
    if (groups_.empty() && std::ranges::any_of(roles_, &Role::needs_group)) {
        groups_.emplace_back();
    }
    for (ProcessId process = 0; !groups_.empty() && process < roles_.size(); ++process) {
        Role& role = roles_[process];
        if (role.group == none && (role.subscribes || role.needs_group)) {
            role.group = 0;
            groups_.front().assumed.push_back(process);
        }
    }
    return std::nullopt;
}

void Roster::collect_calls(const History& history) {
    std::vector<std::uint32_t> current;  // by process: the group that it named last
    for (const Role& role : roles_) {
        current.push_back(role.group);
    }
    // By group, process, kind, and whether the call is transactional.
    std::map<std::tuple<std::uint32_t, ProcessId, OpKind, bool>, std::vector<std::uint32_t>> open;
    for (std::uint32_t position = 0; position < history.ops().size(); ++position) {
        const History::Op& op = history.ops()[position];
        std::uint32_t& index = current[op.process];
        if (index == none || (op.kind != OpKind::poll && !is_group_kind(op.kind))) {
            continue;
        }
        if (op.kind != OpKind::poll && history.membership_of(op).group != none) {
            index = group_named(history.membership_of(op).group);
        }
        groups_[index].has_transactions |= op.is_transactional;
        std::vector<std::uint32_t>& invocations =
            open[{index, op.process, op.kind, op.is_transactional}];
        if (op.type == OpType::invoke) {
            invocations.push_back(position);
            continue;
        }
        ConsumerGroup& group = groups_[index];
        group.calls.push_back({take_invocation(history, op, invocations), position});
        group.has_polls |= op.kind == OpKind::poll;
        group.has_handling |= op.kind == OpKind::handle;
    }
    for (const auto& [owner, invocations] : open) {
        for (std::uint32_t const position : invocations) {
            groups_[std::get<0>(owner)].calls.push_back({.invoked = position});
        }
    }
    for (ConsumerGroup& group : groups_) {
        std::ranges::sort(group.calls, {}, &Call::last_op);
    }
}

}  // namespace brokersim::reports
