// MemberChange: a leader changes the members by joint consensus (Raft paper 6; thesis 4.3).
//
// A change of voters appends a joint configuration. Once that is committed, by both majorities, the
// leader appends the new configuration alone. Once that is committed, a leader that is not part of
// it steps down. A change of learners only needs no joint configuration. A voter without a log
// would count in every quorum but could confirm nothing, so new members join as learners and vote
// once they have caught up (thesis 4.2.1).
#pragma once

#include "broker_core/base/probes.h"
#include "broker_core/base/result.h"
#include "broker_core/raft/config.h"
#include "broker_core/raft/peers.h"
#include "broker_core/raft/replicated_log.h"
#include "broker_core/raft/replication.h"

#include <cstdint>
#include <optional>
#include <vector>

namespace broker::raft {

/// Whether a change of voters first waits until a majority of its target answers and holds the log.
/// Without that majority, the joint configuration can neither commit nor be taken back.
enum class TargetQuorum : std::uint8_t { assumed, verified };

class MemberChange {
public:
    /// A change of members that waits: for its new voters to catch up as learners, or for the
    /// quorum of its target.
    struct Joining {
        Configuration target;
        TargetQuorum quorum = TargetQuorum::assumed;
        LogIndex round_end;  // the index they must reach
        Time round_deadline;
        std::uint64_t heartbeat_round = 0;  // that the quorum must answer
    };

    MemberChange(const Config& config, const ReplicatedLog& log, const Peers& peers,
                 Replication& replication, Probes& probes)
        : config_{config}, log_{log}, peers_{peers}, replication_{replication}, probes_{probes} {}

    /// See Leader::change_members() and Leader::cancel_change_unless().
    Result<void> request(Time now, Configuration target, TargetQuorum quorum);
    void cancel_unless(const std::vector<Member>& voters);
    /// Begins the waiting change once its new voters have caught up. Returns whether it began.
    bool maybe_promote(Time now);
    /// Requires a joint configuration that is committed permanently.
    void leave_joint();
    [[nodiscard]] const std::optional<Joining>& joining() const { return joining_; }

private:
    void begin_catch_up_round(Time now);
    /// Whether each voter of `target` is a voter already or holds the log up to `index`.
    [[nodiscard]] bool may_vote(const Configuration& target, LogIndex index) const;
    [[nodiscard]] bool has_target_quorum() const;
    void begin_change(Configuration target);
    void append_configuration(const Configuration& configuration);

    const Config& config_;
    const ReplicatedLog& log_;
    const Peers& peers_;
    Replication& replication_;
    Probes& probes_;
    std::optional<Joining> joining_;
};

}  // namespace broker::raft
