// RunChecks: passes the events of a run to every rule that checks them.
//
// It owns the oracle: the true content of the disks, the ledger of legal losses, the logs in the
// nodes' memory, and the invariants. The other parts of the run report each event here once, and do
// not know which rules use it. With checks switched off (benchmarks) no step, message or response
// is checked, but the content of the disks is still tracked.
#pragma once

#include "sim/oracle/disk_truth.h"
#include "sim/oracle/event_stream.h"
#include "sim/oracle/groups/group_checks.h"
#include "sim/oracle/invariants/admin_checks.h"
#include "sim/oracle/invariants/owed_answers.h"
#include "sim/oracle/invariants/raft_invariants.h"
#include "sim/oracle/invariants/send_invariants.h"
#include "sim/oracle/loss_ledger.h"
#include "sim/oracle/node_records.h"
#include "sim/world/intervention.h"
#include "sim/world/outcome.h"

#include <cstdint>
#include <memory>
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
    /// A process is about to read its disk. damage: the byte ranges that it cannot read.
    void on_start(std::uint32_t node, const Unreadable& damage);
    void on_clean_stop(std::uint32_t node);
    /// The node's process has ended, so its in-memory state is gone.
    void on_down(std::uint32_t node);
    /// A disk operation of the partition completed.
    void on_disk(std::uint32_t node, broker::PartitionId partition);
    /// The node made a step.
    void on_step(std::uint32_t node, const broker::Node& state, const BrokerStep& step);
    /// The messages of that step have left.
    void on_step_over(std::uint32_t node, const broker::Node& state, const broker::Event& event);

    void on_request(RequestTag& tag) const { sends_.on_request(tag); }
    void on_arrival(const RequestArrived& arrival) {
        if (enabled_) {
            stream_.on_request(arrival);
        }
    }
    /// nullptr if the checks are off, or the run has no administrator's client.
    [[nodiscard]] AdminChecks* admin() { return admin_ ? &*admin_ : nullptr; }
    /// nullptr if the checks are off, or the run has no consumer groups.
    [[nodiscard]] GroupChecks* groups() { return groups_.get(); }
    void on_datagram(std::uint32_t node, ByteSpan datagram);
    struct Answer {
        std::int64_t epoch = -1;   // the broker's term of the first partition; -1: unknown
        std::uint32_t stored = 0;  // the number of batches that the response acknowledges
    };
    /// Checks a response that a broker sends. payload: without the length prefix. now: global
    /// virtual time. draining: the final read is under way, so no further high watermark is
    /// recorded in the history. Stores the broker's term for each further partition in `tag`.
    Answer on_response(Time now, std::uint32_t node, RequestTag& tag, ByteSpan payload,
                       const broker::Node& state, bool draining);
    /// The rules about answers that will not come; nullptr if the checks are off.
    [[nodiscard]] OwedAnswers* owed() { return enabled_ ? &owed_ : nullptr; }

    /// For reporting admin requests, power losses and disk replacements to the Raft invariants.
    [[nodiscard]] RaftInvariants& raft() { return raft_; }
    [[nodiscard]] const RaftInvariants& raft() const { return raft_; }

    /// The cluster has settled: compares the replica's producer state with its log, and checks that
    /// retention has deleted its expired records. wall: the node's wall clock; nullopt skips the
    /// retention check.
    void on_settled(std::uint32_t node, const broker::Replica& replica, std::optional<Time> wall);
    /// The run is over: the history receives the end of the replica's log.
    void on_end(Time now, std::uint32_t node, const broker::Replica& replica);
    /// L5: reports elections that timeouts and transfers do not explain, and snapshots sent without
    /// a cause.
    void check_work(Time now, const RunConfig& config, const std::vector<NodeLife>& lives);

private:
    const broker::Topics& topics_;
    bool enabled_;
    DiskTruth truth_;
    LossLedger losses_;
    ClusterLog logs_;
    Violations violations_;
    RaftInvariants raft_;
    EventStream stream_;
    SendInvariants sends_;
    OwedAnswers owed_;
    NodeRecords records_;
    std::optional<AdminChecks> admin_;
    std::unique_ptr<GroupChecks> groups_;
    broker::Instant clock_;  // the clock of the node whose step is being checked
};

/// Bundles the oracle state that rules and post-mortems examine.
inline Evidence evidence_of(RunChecks& checks, const broker::Topics& topics) {
    return {topics, checks.truth(), checks.losses(), checks.logs(), checks.violations()};
}

}  // namespace brokersim
