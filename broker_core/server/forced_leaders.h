// ForcedLeaders: decides when a replica continues alone because an operator has ordered it.
//
// --force-leader is an unclean election. The order names the current term of the replica. Every
// election raises that term, and damage does not lower it, so a flag that stays on the command line
// cannot split the partition at a later start.
//
// --accept-loss is the same order for each damaged replica that is the only one of its partition.
// Such a replica has no vote until other replicas repair it, and so would wait forever.
#pragma once

#include "broker_core/broker/node.h"
#include "broker_core/env/log.h"
#include "broker_core/server/config.h"
#include "broker_core/server/log_repair.h"

#include <optional>
#include <string>
#include <vector>

namespace broker::server {

/// Parses "orders/0:6" and "orders/0:6:1056769". nullopt: another form, or no such partition.
std::optional<ForcedLeader> parse_forced_leader(const std::string& text, const Topics& topics);

/// Whether no other broker is a voter or a learner.
[[nodiscard]] bool is_sole_member(const raft::Configuration& members, BrokerId self);

class ForcedLeaders {
public:
    /// The references must outlive this object.
    ForcedLeaders(const ServerConfig& config, std::vector<AcceptedLoss> losses, Log& log);

    [[nodiscard]] bool empty() const { return orders_.empty() && losses_.empty(); }

    /// Call after each step. Drops each order that does not apply, and says why.
    void review(Time now, const Node& node);

    /// When take_due() has a request.
    [[nodiscard]] Time next_deadline() const { return due_at_; }

    /// Returns the next request for the node. Requires that the deadline has come.
    AdminRequested take_due(const Node& node);

private:
    /// Empty: the order applies.
    [[nodiscard]] std::string objection(const ForcedLeader& order, Time now,
                                        const Node& node) const;
    /// Whether the partition needs an order, and may have one.
    [[nodiscard]] bool applies(const AcceptedLoss& loss, const Node& node) const;
    [[nodiscard]] std::string damage_text(const AcceptedLoss& loss) const;

    const Topics& topics_;
    Log& log_;
    Duration patience_;  // for an ordinary election, before --force-leader acts
    std::vector<ForcedLeader> orders_;
    std::vector<AcceptedLoss> losses_;
    Time serving_since_ = Time::never();
    Time due_at_ = Time::never();
};

}  // namespace broker::server
