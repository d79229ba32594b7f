// FullDiskRule: L8, a broker whose disk is full frees the space that it can, and keeps committing.
//
//   L8.blocked  a partition commits nothing, although the reserves of a quorum could hold all
//               uncommitted entries. Only a committed entry deletes records
//   L8.full     a log stays short of space, although all its records are deleted
//   L8.reserve  a broker spends its reserve on records, or withholds it from an essential file
//
// The heal phase removes the capacity limit, so no later rule would notice these cases. The first
// two apply once a whole window has passed without another fault and without a change to any log of
// the partition.
#pragma once

#include "sim/clients/setting.h"
#include "sim/oracle/progress_watch.h"
#include "sim/world/host.h"
#include "sim/world/run_checks.h"

#include <cstdint>
#include <vector>

namespace brokersim {

class FullDiskRule {
public:
    /// window: how long a healthy majority may take for one entry.
    FullDiskRule(const Setting& setting, RunChecks& checks, const Hosts& hosts, Duration window);

    /// Whether the rule applies to this run: some disk has a capacity limit, and segments are
    /// preallocated.
    [[nodiscard]] bool applies() const { return applies_; }
    /// Samples the partition and checks the rule. calm: no fault affects a host or a link.
    void look(broker::PartitionId partition, bool calm);

private:
    struct Partition {
        std::uint64_t state = 0;  // a hash of incarnations, stored indexes and allocated bytes
        Lasting unchanged;
    };

    void check_reserve(const Host& host);
    void check_commit(const Host& leader, const broker::Replica& replica);
    void check_empty_log(const Host& host, const broker::Replica& replica);
    [[nodiscard]] bool needs_no_records(const Host& host, broker::PartitionId partition) const;

    Setting setting_;
    RunChecks& checks_;
    const Hosts& hosts_;
    Duration window_;
    bool applies_;
    std::vector<Partition> partitions_;
};

}  // namespace brokersim
