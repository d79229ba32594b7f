// Tells an operator what a running broker cannot tell its clients: partitions without a leader, a
// full disk, damage that waits for repair, hosts that are not found.
//
// It looks at the state about once a second and writes what has changed, so that a condition costs
// two lines however long it lasts.
#pragma once

#include "broker_core/broker/node.h"
#include "broker_core/posix/log.h"
#include "broker_core/posix/socket_network.h"

#include <string>
#include <vector>

namespace broker::posix {

class Health {
public:
    /// The references must outlive the object.
    Health(const Log& log, const Topics& topics, const std::vector<Address>& brokers)
        : log_{log}, topics_{topics}, brokers_{brokers}, partitions_(topics.partitions().size()) {}

    /// A replica has recovered its log, and begins to serve.
    void begins(const Replica& replica) {
        Partition& partition = partitions_[replica.partition().value()];
        partition.silenced = !replica.raft().can_vote();
        partition.outside = !replica.raft().is_voter();
    }
    void look(Time now, const Node& node, const SocketNetwork& network);

private:
    struct Partition {
        Time leaderless_since = Time::never();
        bool leaderless = false;  // reported
        Term reported_term;       // while leaderless
        bool silenced = false;    // its log is damaged: it has no vote
        bool outside = false;     // this broker, on this disk, is no voter
        bool blocked = false;     // this leader needs a follower whose disk is full
    };

    void look_at(Time now, const Replica& replica, BrokerId leader, Partition& partition) const;
    void say_leaderless(const std::string& name, const raft::Raft& raft) const;
    void look_at_space(const Node& node);
    void look_at_network(const SocketNetwork& network);

    const Log& log_;
    const Topics& topics_;
    const std::vector<Address>& brokers_;
    std::vector<Partition> partitions_;  // by id
    Time next_look_;
    std::uint64_t full_logs_ = 0;
    std::vector<BrokerId> not_found_;
    bool short_of_descriptors_ = false;
    bool missed_groups_ = false;  // reported
};

}  // namespace broker::posix
