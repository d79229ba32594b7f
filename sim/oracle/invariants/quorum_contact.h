// QuorumContact: a leader hears a quorum. Checks R26.contact.
//
// A leader looks once an election timeout whether a quorum has answered it since it looked last
// (thesis 6.2). The rule counts the answers that were delivered to it, and looks when the leader
// has set the time of its next look: then it has passed one.
#pragma once

#include "sim/oracle/invariants/checker.h"
#include "sim/oracle/invariants/per_replica.h"

#include <cstdint>
#include <vector>

namespace brokersim {

class QuorumContact : Checker {
public:
    explicit QuorumContact(const Evidence& evidence) : Checker{evidence}, periods_{topics_} {}

    /// The leader `node` (from 1) has handled an answer of its own term.
    void on_answer(std::uint32_t node, const broker::Replica& leader, const broker::Member& from);
    /// The leader `node` has handled an answer of an earlier term, which does not count.
    void on_late_answer(std::uint32_t node, const broker::Replica& leader,
                        const broker::Member& from);
    /// The leader `node` has made a step in which its timers may have fired.
    void on_step(std::uint32_t node, const broker::Replica& leader);

private:
    /// Between two looks of a leader.
    struct Period {
        Term term;
        Time ends;
        LogIndex changed;     // the last change of members
        bool excused = true;  // the first one of a leadership, or one with a change of members
        std::vector<broker::Member> heard;
        std::vector<broker::Member> heard_late;  // in answers of earlier terms
    };

    /// The period is over, and the node goes on leading.
    [[gnu::noinline]] void check_heard(std::uint32_t node, const broker::Replica& leader,
                                       const Period& period);

    PerReplica<Period> periods_;
};

}  // namespace brokersim
