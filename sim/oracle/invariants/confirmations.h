// Confirmations: the appends that followers have confirmed to a leader. Checks R20 without the
// leader's own table.
//
// The simulator notes each delivered confirmation itself. A leader that drops one, or counts it for
// another follower, cannot hide that a quorum has an entry (Raft paper 5.3, 5.4.2).
#pragma once

#include "broker_core/raft/message.h"
#include "sim/oracle/invariants/checker.h"
#include "sim/oracle/invariants/per_replica.h"

#include <cstdint>
#include <vector>

namespace brokersim {

class Confirmations : Checker {
public:
    /// Where entries count before they are synced, a follower may lose what it confirmed, and the
    /// rule is off.
    Confirmations(const Evidence& evidence, const broker::Tuning& tuning);

    void on(const ReplyHandled<MessageKind::append_reply>& event);

private:
    struct Follower {
        broker::Member member;
        LogIndex confirmed;
    };
    /// Of one replica while it leads a term.
    struct Leadership {
        Term term;
        std::vector<Follower> followers;
    };

    bool is_on_;
    PerReplica<Leadership> leaderships_;
};

}  // namespace brokersim
