// GroupProgress: checks G4 once the faults are over. A group of healthy members becomes stable, and
// handles and commits every partition to its end.
//
// A member is healthy if its timeouts fit the cluster and its own work: the coordinator stores a
// commit before it gives up, a heartbeat behind that commit arrives within the session, and so does
// the end of a batch. The bound allows each phase of a few rebalances to run into its timeout, and
// begins anew whenever a group gets further in a partition.
#pragma once

#include "sim/clients/member_set.h"
#include "sim/clients/setting.h"
#include "sim/rules/violation.h"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace brokersim {

class GroupProgress {
public:
    explicit GroupProgress(const Setting& setting) : setting_{setting} {}

    /// Lets every member run, unstalled, with its whole subscription. Stops the groups that have an
    /// unhealthy member, since they may never come to rest.
    void begin(const MemberSet& members);
    /// Why some group is not done yet; nullopt: all are. ends: the high watermark of each partition
    /// that can make progress.
    [[nodiscard]] std::optional<std::string> check(const PartitionOffsets& ends,
                                                   Violations& violations);
    /// The excuse, once the deadline has passed: a commit of several entries may take a round for
    /// each. Stops the groups that are unhealthy by that measure and whose commits have timed out
    /// since the last progress. Returns whether there were any.
    [[nodiscard]] bool excuse_long_commits();
    /// The time by which the groups must be done, or get further. Requires a check().
    [[nodiscard]] Time deadline() const { return progress_at_.value() + bound(); }

private:
    [[nodiscard]] bool is_healthy(std::uint32_t group, std::int64_t rounds_per_commit) const;
    [[nodiscard]] std::int64_t entries_per_commit() const;
    [[nodiscard]] Duration bound() const;
    void note_positions(std::uint32_t group, const Consumer& consumer);

    Setting setting_;
    std::vector<std::vector<Member*>> groups_;  // the healthy ones
    std::optional<Time> progress_at_;
    /// The highest position so far, by group and partition.
    std::map<std::pair<std::uint32_t, std::uint32_t>, std::int64_t> furthest_;
};

}  // namespace brokersim
