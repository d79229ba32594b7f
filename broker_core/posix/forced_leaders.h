// ForcedLeaders: unclean elections that an operator has ordered with --force-leader.
//
// An order names the current term of the replica. Every election raises it, and damage does not
// lower it, so a flag that stays on the command line cannot split the partition at a later start.
#pragma once

#include "broker_core/broker/node.h"
#include "broker_core/posix/log.h"

#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace broker::posix {

struct ForcedLeader {
    PartitionId partition;
    Term term;
    Term highest_term;  // of all replicas
};

/// Parses "orders/0:6" and "orders/0:6:1056769". nullopt: another form, or no such partition.
std::optional<ForcedLeader> parse_forced_leader(const std::string& text, const Topics& topics);

class ForcedLeaders {
public:
    /// The references must outlive this object.
    ForcedLeaders(const Log& log, const Topics& topics, Member self,
                  std::vector<ForcedLeader> orders)
        : log_{log}, topics_{topics}, self_{self}, orders_{std::move(orders)} {}

    [[nodiscard]] bool empty() const { return orders_.empty(); }
    /// Returns the requests for the node, once the voters have had time for an ordinary election.
    /// Drops each order that does not apply, and says why.
    std::vector<AdminRequested> take_due(Time now, const Node& node);

private:
    /// Empty: the order applies.
    [[nodiscard]] std::string objection(const ForcedLeader& order, Time now,
                                        const Node& node) const;

    const Log& log_;
    const Topics& topics_;
    Member self_;
    std::vector<ForcedLeader> orders_;
    Time serving_since_ = Time::never();
};

}  // namespace broker::posix
