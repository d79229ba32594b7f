// Tells an operator what a running broker cannot tell its clients: partitions without a leader, a
// full disk, damage that waits for repair.
//
// It looks at the state about once per election timeout and writes what has changed, so that a
// condition costs two lines however long it lasts.
#pragma once

#include "broker_core/broker/node.h"
#include "broker_core/env/log.h"
#include "broker_core/server/config.h"

#include <string>
#include <vector>

namespace broker::server {

class Health {
public:
    /// The references must outlive the object.
    Health(const ServerConfig& config, Log& log)
        : log_{log},
          topics_{*config.topics},
          period_{config.tuning.raft.election_timeout},
          partitions_(topics_.partitions().size()) {}

    /// Call after each step.
    void on_step(Time now, const Node& node) {
        for (const Fact& fact : node.facts()) {
            on_fact(fact, node);
        }
        if (now >= next_look_) {
            look(now, node);
        }
    }

    /// A period late, so that a broker with any other work needs no timer for its looks.
    [[nodiscard]] Time next_deadline() const { return next_look_ + period_; }

private:
    struct Partition {
        Time leaderless_since = Time::never();
        bool leaderless = false;  // reported
        Term reported_term;       // while leaderless
        bool silenced = false;    // its log is damaged: it has no vote
        bool outside = false;     // this broker, on this disk, is no voter
        bool blocked = false;     // this leader needs a follower whose disk is full
    };

    void on_fact(const Fact& fact, const Node& node);
    void look(Time now, const Node& node);
    void look_at(Time now, const Replica& replica, BrokerId leader, Partition& partition) const;
    void say_leaderless(const std::string& name, const raft::Raft& raft) const;
    void look_at_space(const Node& node);

    Log& log_;
    const Topics& topics_;
    Duration period_;
    std::vector<Partition> partitions_;  // by id
    Time next_look_;
    std::uint64_t full_logs_ = 0;
    bool missed_groups_ = false;  // reported
};

}  // namespace broker::server
