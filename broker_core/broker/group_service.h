// What a node keeps for consumer groups. Only a node whose topics include `__consumer_offsets` has
// it.
#pragma once

#include "broker_core/broker/node.h"
#include "broker_core/groups/coordinator.h"
#include "broker_core/groups/offset_rewrite.h"

#include <algorithm>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

namespace broker {

/// The connection that parts of produce requests name if the batch holds committed offsets: their
/// slot is then the number of the commit.
inline constexpr ConnectionId offset_commits{UINT64_MAX};

struct Node::GroupService {
    explicit GroupService(PartitionId of) : partition{of} {}

    /// Serves the groups during one term of this broker's leadership.
    struct Leadership {
        Leadership(groups::Coordinator of_groups, Term of, LogIndex first)
            : coordinator{std::move(of_groups)}, term{of}, next{first} {}

        /// Of those of these groups that have offsets, in the table or in the log behind it.
        [[nodiscard]] std::map<std::string_view, std::set<groups::TopicPartition>> partitions_of(
            const std::set<std::string_view>& names) const;
        /// Whether the first of `assignments` may leave.
        [[nodiscard]] bool is_assignment_due(const Replica& replica) const {
            // Consumers go on reading while the disk is full, although the next coordinator may not
            // know their generation.
            return !assignments.empty() &&
                   (replica.wal().short_of_space() ||
                    (assignments.front().stored_at &&
                     *assignments.front().stored_at <= replica.raft().commit()));
        }

        groups::Coordinator coordinator;
        Term term;
        LogIndex next;        // the first entry that is not loaded yet
        DiskReads reads;      // of entries that memory no longer holds
        bool loaded = false;  // whether every entry before this term is applied
        /// What this leader has appended. Its log may drop a payload in the step that commits it.
        std::deque<groups::PendingBatch> pending;
        std::uint64_t log_bytes = 0;  // of the batches applied since the last rewrite began
        struct Rewrite {
            groups::OffsetRewrite copy;
            Offset begin;   // the records from here on stay
            LogIndex last;  // the next portion, or the deletion, waits for its commit
            bool has_generations = false;  // they are appended again, too
        };
        std::optional<Rewrite> rewrite;
        /// A member learns its partitions only once every later coordinator knows its generation.
        struct HeldAssignment {
            groups::SyncAnswer answer;
            std::optional<LogIndex> stored_at;  // none: the generation may not be appended yet
        };
        std::deque<HeldAssignment> assignments;
        LogIndex last_generation;  // the last entry with generations that this leader appended
    };
    /// A commit of offsets that waits for the log, with both responses that it can get.
    struct Commit {
        groups::Caller caller;
        Bytes stored;
        Bytes unknown;  // whether it is stored
    };

    /// Whether the table of offsets may still lack what an earlier request of this caller's
    /// connection commits. commit: the commit index of the partition.
    [[nodiscard]] bool is_behind(const groups::Caller& caller, LogIndex commit) const {
        bool const has_unapplied = leadership && !leadership->pending.empty() &&
                                   leadership->pending.front().index <= commit;
        return has_unapplied || std::ranges::any_of(commits, [&](const auto& each) {
                   return each.second.caller.connection == caller.connection &&
                          each.second.caller.slot < caller.slot;
               });
    }

    PartitionId partition;
    std::optional<Leadership> leadership;  // nullopt: another broker serves the groups
    std::map<std::uint64_t, Commit> commits;
    std::uint64_t numbered = 0;        // commits
    std::vector<ConnectionId> closed;  // in this step
};

}  // namespace broker
