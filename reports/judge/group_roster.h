// Sorts the ops of consumers by group, and pairs their completions with their invocations (J16).
#pragma once

#include "reports/history/op_names.h"
#include "reports/history/pairing.h"

#include <optional>
#include <string_view>
#include <vector>

namespace brokersim::reports {

/// A request or an event of a member or an administrator. At least one position is set.
struct Call {
    std::uint32_t invoked = none;
    std::uint32_t completed = none;

    [[nodiscard]] std::uint32_t began() const { return invoked != none ? invoked : completed; }
    [[nodiscard]] std::uint32_t last_op() const { return completed != none ? completed : invoked; }
};

struct ConsumerGroup {
    TextId name = none;              // none: the history names no group
    std::vector<Call> calls;         // ordered by last_op()
    std::vector<ProcessId> assumed;  // processes that never name the group
    bool has_polls = false;
    bool has_handling = false;
    bool has_transactions = false;  // one has sent offsets
};

class Roster {
public:
    /// The kinds of op that a process has.
    struct Role {
        bool subscribes = false;
        bool assigns = false;
        bool consumes = false;       // it is no administrator
        bool needs_group = false;    // it has an op or a field that only groups have
        std::uint32_t group = none;  // the first one; an index into groups()
    };

    /// Returns an error if a process needs a group and several could be meant.
    [[nodiscard]] std::optional<Malformed> build(const History& history);

    [[nodiscard]] const std::vector<ConsumerGroup>& groups() const { return groups_; }
    /// By process; empty before build().
    [[nodiscard]] const std::vector<Role>& roles() const { return roles_; }
    /// The first budget_exceeded that covers the log of offsets, or none.
    [[nodiscard]] std::uint32_t offsets_lost() const { return offsets_lost_; }
    /// The ops after which another process may coordinate the groups, ascending.
    [[nodiscard]] const std::vector<std::uint32_t>& failovers() const { return failovers_; }
    [[nodiscard]] bool has_commits() const { return has_commits_; }

private:
    void find_roles(const History& history);
    void see_broker_op(const History& history, std::uint32_t position);
    std::optional<Malformed> assume_groups(const History& history);
    void collect_calls(const History& history);
    std::uint32_t group_named(TextId name);

    std::vector<ConsumerGroup> groups_;
    std::vector<std::uint32_t> group_of_name_;  // by TextId
    std::vector<Role> roles_;
    std::vector<std::uint32_t> failovers_;
    std::uint32_t offsets_lost_ = none;
    bool has_commits_ = false;
};

/// The offsets of a commit: those of its last line, else those of its invocation.
[[nodiscard]] inline std::span<const KeyOffset> offsets_of(const History& history,
                                                           const Call& call) {
    const History::Op& last = history.ops()[call.last_op()];
    return history.key_offsets(last.count != 0 ? last : history.ops()[call.began()]);
}

/// Whether an offset that was committed no earlier than one op may have expired before another.
[[nodiscard]] bool may_have_expired(const History& history, std::uint32_t since, std::uint32_t now);

/// The fields of both lines of a call; those of the completion take precedence.
[[nodiscard]] History::Membership membership_of(const History& history, const Call& call);

}  // namespace brokersim::reports
