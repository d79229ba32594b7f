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

    void on(const AnyReplyHandled& event);
    void on(const StaleReply& event);
    void on(const LeaderStepped& event);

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
