// LeaderReturns: L10, a leader hands over to the preferred replica.
//
// The rule counts by the clock of the leader and by what it knows: in every step for a while, the
// preferred replica was another one, in sync, with free space, and not about to stop. To begin a
// transfer is enough: messages may be lost, and the successor may fail meanwhile.
#pragma once

#include "sim/clients/user_partitions.h"
#include "sim/oracle/invariants/checker.h"
#include "sim/oracle/progress_watch.h"

namespace brokersim {

class LeaderReturns : Checker {
public:
    using Checker::Checker;
    static bool applies(const Evidence& evidence) {
        return evidence.tuning.broker.preferred_leader_after != Duration{};
    }

    void on(const ReplicaStepped& e) {
        look(e, should_return(e), e.broker.probes().count(broker::Probe::leadership_returned));
    }
    void on(const ProcessEnded& e) { able_.reset(e.node); }

    /// transfers: to preferred replicas, since the node started.
    void look(const AtPartition& e, bool should_return, std::uint64_t transfers) {
        able_[e].look(should_return, e.now);
        if (!should_return) {
            return;
        }
        Duration const limit = budgets::wait_for_hand_back(tuning_, transfers > 0);
        require("L10", !able_[e].lasted(limit, e.now), e.node,
                "has led {} for {} although the preferred replica could have led it all the time",
                e.model.name, limit);
    }

private:
    /// The state of the preferred replica during one leadership with one configuration.
    struct Preferred {
        std::pair<Term, LogIndex> since;
        std::optional<broker::Member> other = {};  // nothing: the leadership stays where it is
    };

    bool should_return(const AtReplica& e) {
        if (e.broker.state() != broker::NodeState::running || !e.replica.leads()) {
            return false;
        }
        Preferred& preferred = preferred_[e];
        if (std::pair const now{e.raft().term(), e.log().changed_at()}; preferred.since != now) {
            const std::vector<broker::Member>& voters = e.log().members().voters;
            auto const voter = std::ranges::find(
                voters, topics_.preferred(e.model.id, broker::raft::ids_of(voters)),
                &broker::Member::id);
            // The coordinator of the groups stays, too.
            bool const stays = voter == voters.end() || *voter == member(e.node) ||
                               is_internal(topics_.topic_of(e.model.id));
            preferred = {now, stays ? std::nullopt : std::optional{*voter}};
        }
        return preferred.other && !e.raft().leadership().transferring() &&
               e.raft().leadership().could_lead(*preferred.other);
    }

    PerReplica<Preferred> preferred_{topics_};
    PerReplica<Lasting> able_{topics_};
};

}  // namespace brokersim
