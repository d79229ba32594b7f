// Graceful stop within a grace period: reject new requests, drain, write and sync the composed
// frames, transfer leaderships, mark the logs as clean, close.
//
//   running      -> stopping      on the stop signal. New requests, and those that wait for
//                                 admission, get NOT_LEADER_OR_FOLLOWER; parked fetches end; the
//                                 host accepts no new connections.
//   stopping     -> draining      at once. Admitted requests continue until they are answered.
//   draining     -> final_commit  when every request is answered. The last group of every log is
//                                 closed; every frame composed so far, acks=0 included, is written
//                                 and synced.
//   final_commit -> handover      when that sync completed. Each partition that this node leads is
//                                 offered to an up-to-date peer.
//   handover     -> syncing       when every offered partition has another leader, or the transfer
//                                 timeout expired. From here on the node accepts no input.
//   syncing      -> closed        when entries received meanwhile, hard state and directories are
//                                 synced, and then the clean-shutdown mark of each partition, too.
//   any          -> closed        when the grace period is over: an unclean exit without a mark.
//                                 Unanswered requests end with a closed connection; their fate is
//                                 unknown.
//
// A second signal is handled by the host, as a crash.
#pragma once

#include "broker_core/broker/connections.h"
#include "broker_core/broker/node_env.h"
#include "broker_core/broker/partition_lifecycle.h"
#include "broker_core/broker/replica_set.h"

#include <set>
#include <vector>

namespace broker {

class Shutdown {
public:
    /// state: the node's, which no other part changes.
    Shutdown(const NodeEnv& env, NodeState& state, ReplicaSet& replicas,
             const Connections& connections, const PartitionLifecycle& lifecycle)
        : env_{env},
          state_{state},
          replicas_{replicas},
          connections_{connections},
          lifecycle_{lifecycle} {}

    void on_stop(Time now);
    /// Advances through every state whose work is complete, in one step if nothing has to wait. In
    /// the state closed, the caller must close the connections. Requires a stop under way.
    void advance(Time now);
    [[nodiscard]] Time next_deadline() const {
        return earlier(grace_deadline_, handover_deadline_);
    }
    /// After closed: whether everything was answered and synced within the grace period.
    [[nodiscard]] bool clean() const { return exit_ == Exit::clean; }

private:
    enum class Exit : std::uint8_t { unclean, clean };

    void begin_final_commit();
    [[nodiscard]] bool finally_committed();
    void begin_handover(Time now);
    [[nodiscard]] bool handed_over();
    void begin_syncing();
    bool marked();
    void close(Exit exit);

    NodeEnv env_;
    NodeState& state_;
    ReplicaSet& replicas_;
    const Connections& connections_;
    const PartitionLifecycle& lifecycle_;
    Time grace_deadline_ = Time::never();
    Time handover_deadline_ = Time::never();
    std::vector<PartitionId> offered_;  // partitions offered to another broker
    std::size_t awaited_ =
        0;  // the place among the replicas or in offered_ that the stop waits for
    std::set<PartitionId> unmarked_;  // while syncing: their clean-shutdown mark is not durable
    Exit exit_ = Exit::unclean;
};

}  // namespace broker
