// QuorumContact: a leader hears a quorum. Checks R26.contact.
//
// A leader looks once an election timeout whether a quorum has answered it since it looked last
// (thesis 6.2). The rule counts the answers that were delivered to it, and looks when the leader
// has set the time of its next look: then it has passed one.
#pragma once

#include "sim/oracle/invariants/checker.h"

namespace brokersim {

class QuorumContact : Checker {
public:
    using Checker::Checker;

    void on(const AnyReplyHandled& e) {
        Period& period = periods_[e];
        row_of(period.heard, e.from());
        if (follow(e, period)) {  // the leader may have looked before it handled the answer
            row_of(period.heard, e.from());
        }
    }
    void on(const LeaderStepped& e) { follow(e, periods_[e]); }

private:
    struct Heard {
        broker::Member member;
    };
    /// Between two looks of a leader.
    struct Period {
        Term term;
        Time ends;
        LogIndex changed;     // the last change of members
        bool excused = true;  // the first one of a leadership, or one with a change of members
        std::vector<Heard> heard = {};
    };

    /// Returns whether a new period has begun.
    bool follow(const AtReplica& e, Period& period) {
        Time const ends = e.leader().peers().period_end();
        bool const goes_on =
            period.term == e.raft().term() && period.changed == e.log().changed_at();
        if (goes_on && period.ends == ends) {
            return false;
        }
        auto const has_answered = [&](const broker::Member& voter) {
            return voter == member(e.node) ||
                   std::ranges::count(period.heard, voter, &Heard::member) > 0;
        };
        if (goes_on && !period.excused) {
            require("R26.contact", has_quorum(e.raft().configuration(), has_answered), e.node,
                    "goes on leading {} in term {}, though no quorum answers it", e.model.name,
                    period.term);
        }
        period = {e.raft().term(), ends, e.log().changed_at(), !goes_on};
        return true;
    }

    PerReplica<Period> periods_{topics_};
};

}  // namespace brokersim
