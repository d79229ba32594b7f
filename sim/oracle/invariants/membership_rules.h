// MembershipRules: how the members of a partition change. Checks R21.
#pragma once

#include "sim/oracle/invariants/checker.h"
#include "sim/oracle/invariants/memberships.h"

#include <cstdint>
#include <map>
#include <utility>
#include <vector>

namespace brokersim {

class MembershipRules : Checker {
public:
    explicit MembershipRules(const Evidence& evidence);

    /// An operator declared all other voters of a partition permanently lost: a leader among `left`
    /// may begin with a configuration of these alone.
    void on_forced(PartitionId partition, const std::vector<broker::Member>& left);
    /// A leader is about to append this control entry to its log.
    void on_change(std::uint32_t node, const broker::Replica& current,
                   const broker::raft::Entry& entry);
    /// The node's log has changed: its configuration must be the last one there.
    void check_current(std::uint32_t node, const broker::Replica& current);

private:
    [[nodiscard]] bool was_forced(PartitionId partition,
                                  const broker::raft::Configuration& members) const;

    Memberships members_;
    std::vector<std::vector<std::vector<broker::Member>>> forced_;  // by partition
};

}  // namespace brokersim
