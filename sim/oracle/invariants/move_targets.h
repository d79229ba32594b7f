// MoveTargets: a reassignment moves a partition only to a live majority. Checks R21.target.
//
// A joint configuration commits nothing without a majority of the new voters, and no later request
// can revoke it. So the leader must have heard such a majority within its election timeout. The
// rule leaves out changes that an administrator orders from the leader directly, and those that
// only replace a disk.
//
// R21.learner, of every change: a new voter has caught up as a learner (Raft thesis 4.2.1), at
// least to the leader's term.
#pragma once

#include "sim/oracle/invariants/checker.h"

#include <cstdint>
#include <set>
#include <tuple>
#include <vector>

namespace brokersim {

class MoveTargets : Checker {
public:
    MoveTargets(const Evidence& evidence, const broker::Tuning& tuning)
        : Checker{evidence},
          timeout_{tuning.raft.election_timeout},
          brokers_{topics_.brokers()},
          heard_at_(brokers_ * brokers_, Time::never()) {}

    void on(const DatagramArrived& event) { heard_at(event.node, event.datagram.from) = event.now; }
    void on(const AdminAccepted& event);
    void on(const LeaderReconfigured& event);

private:
    void check_new_voters(std::uint32_t node, const broker::Replica& replica,
                          const broker::raft::Configuration& joint);
    Time& heard_at(std::uint32_t node, broker::BrokerId from) {
        return heard_at_[(node - 1) * brokers_ + from.value() - 1];
    }

    Duration timeout_;
    std::size_t brokers_;
    std::vector<Time> heard_at_;
    std::set<std::tuple<std::uint32_t, PartitionId, std::vector<broker::Member>>> ordered_;
};

}  // namespace brokersim
