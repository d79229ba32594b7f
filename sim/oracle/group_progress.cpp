// Looks at the members of each group, and not at the coordinator.
#include "sim/oracle/group_progress.h"

#include "sim/clients/client_roster.h"
#include "sim/oracle/settle_progress.h"

#include <fmt/core.h>

#include <algorithm>
#include <vector>

namespace brokersim {
namespace {

using Members = std::vector<Member*>;

std::optional<std::string> why_unstable(const Members& members) {
    for (const Member* const member : members) {
        const std::string& name = member->setup().name;
        if (member->processes().size() != 1) {
            return fmt::format("member {} runs {} processes", name, member->processes().size());
        }
        const Membership& own = member->processes().front()->membership();
        if (!own.is_settled()) {
            return fmt::format("member {} still waits for an assignment", name);
        }
        const Membership& first = members.front()->processes().front()->membership();
        if (own.generation() != first.generation()) {
            return fmt::format("member {} is in generation {}, and member {} in generation {}",
                               members.front()->setup().name, first.generation(), name,
                               own.generation());
        }
    }
    return std::nullopt;
}

/// Requires stable members.
std::optional<std::string> why_unread(const Members& members, std::uint32_t partition,
                                      std::int64_t end) {
    const MemberSetup& any = members.front()->setup();
    std::string const label = any.topics.label(broker::PartitionId{partition});
    auto const owner = std::ranges::find_if(members, [&](const Member* member) {
        return member->processes().front()->application().owned().contains(partition);
    });
    if (owner == members.end()) {
        return fmt::format("no member owns {}", label);
    }
    const std::string& name = (*owner)->setup().name;
    const Consumer& consumer = *(*owner)->processes().front();
    std::optional<std::int64_t> const position = consumer.fetcher().position(partition);
    if (!position) {
        return fmt::format("member {} owns {}, and has no offset to begin at", name, label);
    }
    if (*position < end) {
        return fmt::format("member {} has read {} to offset {} of {}", name, label, *position, end);
    }
    if (!consumer.application().is_idle()) {
        return fmt::format("member {} has records that it has not committed", name);
    }
    return std::nullopt;
}

bool has_failed_to_commit(const Members& members, Time since) {
    return std::ranges::any_of(members, [&](const Member* member) {
        return std::ranges::any_of(member->processes(), [&](const auto& process) {
            return process->offsets().unknown_outcome_at() > since;
        });
    });
}

Duration longest_batch(const MemberConfig& member) {
    return Duration{member.handling_time.largest()} * member.poll_records;
}

}  // namespace

bool GroupProgress::is_healthy(std::uint32_t group, std::int64_t rounds_per_commit) const {
    Duration const stored = longest_round(setting_) * rounds_per_commit;
    Duration const answered = stored + setting_.network.largest_latency() * 2;
    return stored < setting_.config.tuning.groups.commit_timeout &&
           std::ranges::all_of(
               setting_.config.members,
               [&](const MemberConfig& member) {
                   return member.group != group ||
                          std::max(member.heartbeat_every, longest_batch(member)) + answered <
                              member.session_timeout;
               });
}

/// At most, if one member owns every partition.
std::int64_t GroupProgress::entries_per_commit() const {
    constexpr std::uint64_t record_bytes = 256;  // of one offset, generously
    std::uint64_t const records =
        partitions_of(subscribed_topics(setting_.topics), setting_.topics).size();
    std::uint64_t const batches =
        1 + records * record_bytes / setting_.config.tuning.groups.batch_bytes;
    return static_cast<std::int64_t>(std::min(records, batches));
}

Duration GroupProgress::bound() const {
    // Members that the faults have left behind expire, a zombie closes, and a cooperative group
    // needs two rebalances.
    constexpr std::int64_t rebalances = 4;
    Duration longest;
    Duration lag;
    for (const MemberConfig& member : setting_.config.members) {
        longest = std::max(
            longest, member.max_poll_interval + member.session_timeout * 2 + member.commit_every);
        lag = std::max(lag, Duration{member.metadata_lag.largest()});
    }
    return lag +
           (longest + setting_.config.tuning.groups.initial_delay + harness_timeout(setting_)) *
               rebalances;
}

void GroupProgress::note_positions(std::uint32_t group, const Consumer& consumer) {
    for (std::uint32_t const partition : consumer.application().owned()) {
        std::int64_t const position = consumer.fetcher().position(partition).value_or(0);
        if (std::int64_t& furthest = furthest_[{group, partition}]; position > furthest) {
            furthest = position;
            progress_at_ = setting_.now();
        }
    }
}

void GroupProgress::begin(const MemberSet& members) {
    groups_.resize(setting_.config.groups.size());
    for (Member* const member : members.members()) {
        std::uint32_t const group = member->setup().config.group;
        if (!is_healthy(group, 1)) {
            member->stop();
            continue;
        }
        member->resume();
        member->resubscribe(std::nullopt);
        member->start();
        groups_[group].push_back(member);
    }
    std::erase(groups_, Members{});
}

bool GroupProgress::excuse_long_commits() {
    std::int64_t const entries = entries_per_commit();
    Time const stuck_since = progress_at_.value();
    bool has_excused = false;
    for (Members& members : groups_) {
        std::uint32_t const group = members.front()->setup().config.group;
        if (is_healthy(group, entries) || !has_failed_to_commit(members, stuck_since)) {
            continue;
        }
        setting_.trace.line([&] {
            return fmt::format("-- group {} stops: a commit of {} entries may exceed its timeouts",
                               setting_.config.groups[group].name, entries);
        });
        for (Member* const member : std::exchange(members, {})) {
            member->stop();
        }
        progress_at_ = setting_.now();
        has_excused = true;
    }
    std::erase(groups_, Members{});
    return has_excused;
}

std::optional<std::string> GroupProgress::check(const PartitionOffsets& ends,
                                                Violations& violations) {
    progress_at_ = progress_at_.value_or(setting_.now());
    for (const Members& group : groups_) {
        for (const Member* const member : group) {
            for (const std::unique_ptr<Consumer>& process : member->processes()) {
                note_positions(member->setup().config.group, *process);
            }
        }
    }
    for (const Members& group : groups_) {
        violations.checked(Rule::g4);
        std::optional<std::string> why = why_unstable(group);
        for (auto end = ends.begin(); !why && end != ends.end(); ++end) {
            why = why_unread(group, end->first, end->second);
        }
        if (why) {
            const MemberSetup& any = group.front()->setup();
            return fmt::format("in group {}, {}", any.run.groups[any.config.group].name, *why);
        }
    }
    return std::nullopt;
}

}  // namespace brokersim
