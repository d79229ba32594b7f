// RunChecks: hands what happens in a run to every rule that judges it.
//
// It owns the oracle: the truth of the disks, the ledger of legal losses, the logs in the nodes'
// memory, and the invariants. The other parts of the run report events here once, and do not know
// which rules look at them. With checks switched off (benchmarks) no step, message or answer is
// compared, but the truth of the disks is still kept.
#pragma once

#include "sim/oracle/disk_truth.h"
#include "sim/oracle/invariants/beliefs.h"
#include "sim/oracle/invariants/held_requests.h"
#include "sim/oracle/invariants/idle_tails.h"
#include "sim/oracle/invariants/leader_checks.h"
#include "sim/oracle/invariants/leader_returns.h"
#include "sim/oracle/invariants/owed_answers.h"
#include "sim/oracle/invariants/raft_invariants.h"
#include "sim/oracle/invariants/send_invariants.h"
#include "sim/oracle/invariants/successors.h"
#include "sim/oracle/loss_ledger.h"
#include "sim/oracle/node_records.h"
#include "sim/world/intervention.h"
#include "sim/world/outcome.h"

#include <cstdint>
#include <optional>
#include <vector>

namespace brokersim {

class RunChecks {
public:
    RunChecks(const RunConfig& config, const broker::Topics& topics, const VirtualNetwork& network,
              Recorder& recorder, const Checks& checks);

    [[nodiscard]] bool enabled() const { return enabled_; }
    [[nodiscard]] DiskTruth& truth() { return truth_; }
    [[nodiscard]] const DiskTruth& truth() const { return truth_; }
    /// Which entries may legally be missing from the disks.
    [[nodiscard]] LossLedger& losses() { return losses_; }
    [[nodiscard]] const LossLedger& losses() const { return losses_; }
    /// Committed log and the logs in memory; empty if the checks are off.
    [[nodiscard]] ClusterLog& logs() { return logs_; }
    [[nodiscard]] const ClusterLog& logs() const { return logs_; }
    [[nodiscard]] Violations& violations() { return violations_; }
    [[nodiscard]] const Violations& violations() const { return violations_; }

    // Nodes are numbered from 1.
    /// A process is about to read its disk. damage: what of it is unreadable.
    void on_start(std::uint32_t node, const Unreadable& damage);
    void on_clean_stop(std::uint32_t node);
    /// The node's memory is gone.
    void on_down(std::uint32_t node);
    /// A disk operation of the partition completed.
    void on_disk(std::uint32_t node, broker::PartitionId partition);
    struct Step {
        const broker::Event& event;
        broker::Instant clock;    // of the node
        bool damage_met = false;  // its disk has given this process wrong bytes
        broker::NodeState began_in = broker::NodeState::running;
        Time late_deadline = Time::never();  // of a timer that a fault delays
    };
    /// The node made a step.
    void on_step(std::uint32_t node, const broker::Node& state, const Step& step);

    void on_request(RequestTag& tag) const { sends_.on_request(tag); }
    /// The rules about requests that wait at brokers; nullptr if the checks are off.
    [[nodiscard]] HeldRequests* held() { return enabled_ ? &held_ : nullptr; }
    void on_datagram(std::uint32_t node, broker::BrokerId to, ByteSpan datagram);
    struct Answer {
        std::int64_t epoch = -1;   // the broker's term of the first partition; -1: unknown
        std::uint32_t stored = 0;  // batches that it reports to a producer as stored
    };
    /// A response leaves; payload without its length. now: of the history. draining: the final read
    /// is under way, so the history receives no further watermark. The tag receives the terms of
    /// further partitions.
    Answer on_response(Time now, std::uint32_t node, RequestTag& tag, ByteSpan payload,
                       const broker::Node& state, bool draining);
    /// The step that answered on this connection is over.
    void on_answered(const Connection& connection);
    /// The client gives up a connection, when since `well_since` only the broker could delay it.
    void on_given_up(const Connection& connection, Time now, Time well_since);
    /// The client gives up a connection to a broker that has nothing to do.
    void on_given_up_at_idle(const Connection& connection, const broker::Node& state);
    /// The broker removed its replica of the partition.
    void on_removed(std::uint32_t node, std::uint32_t incarnation, broker::PartitionId partition);

    /// For what administrators and replaced disks change.
    [[nodiscard]] RaftInvariants& raft() { return raft_; }
    [[nodiscard]] const RaftInvariants& raft() const { return raft_; }

    /// All is settled: compares the replica's table of producers with its log and, if nothing
    /// excuses the replica, its records with what retention lets go. wall: by the clock of the
    /// node; empty: something does.
    void on_settled(std::uint32_t node, const broker::Replica& replica, std::optional<Time> wall);
    /// The run is over: the history receives the end of the replica's log.
    void on_end(Time now, std::uint32_t node, const broker::Replica& replica);
    /// L5: elections that timeouts and transfers do not explain, and snapshots without a cause.
    void check_work(Time now, const RunConfig& config, const std::vector<NodeLife>& lives);

private:
    void check_beliefs(std::uint32_t node, const broker::Node& state, const Step& step);
    void check_stepped(std::uint32_t node, const broker::Node& state, broker::PartitionId partition,
                       const broker::Event& event);

    const broker::Topics& topics_;
    bool enabled_;
    DiskTruth truth_;
    LossLedger losses_;
    ClusterLog logs_;
    Violations violations_;
    RaftInvariants raft_;
    Beliefs beliefs_;
    LeaderReturns returns_;
    Successors successors_;
    IdleTails tails_;
    LeaderChecks leaders_;
    SendInvariants sends_;
    OwedAnswers owed_;
    HeldRequests held_;
    NodeRecords records_;
    broker::Instant clock_;  // of the node that makes a step
};

/// What the rules of these checks look at.
inline Evidence evidence_of(RunChecks& checks, const broker::Topics& topics) {
    return {topics, checks.truth(), checks.losses(), checks.logs(), checks.violations()};
}

}  // namespace brokersim
