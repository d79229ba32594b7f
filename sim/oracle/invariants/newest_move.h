// NewestMove: of the reassignments of a partition that brokers have accepted, the newest one wins.
// Checks R30.
//
// Requests live only in the brokers' memory, and clocks differ, so the promise has limits:
//
// - A request is newer than every request that its broker knew when it accepted it, whatever the
//   clocks say. Of two requests that were accepted unaware of each other, the wall clocks decide.
// - A broker knows a request for 8 election timeouts after it has accepted or last heard of it, and
//   a leader for as long as the move is due. A restart forgets it. An older request that another
//   broker still repeats may then win.
// - A request has no effect if its broker knew outdated voters, unless the request before it has
//   replaced those.
//
// Brokers tell each other of a request in a notice with a number (broker/notice.h), and this
// rule reads those notices as they are sent and delivered:
//
//   R30.unsent   a running or stopping broker announces a request in the step that accepts it
//   R30.order    the notice outranks all those of the request that it replaces, and its number is
//                at least the broker's wall clock
//   R30.unasked  no broker announces, and no leader begins, a move that no broker has accepted
//   R30.older    a leader begins no other move than that of the newest request that it knows
//   R30.dropped  a leader pursues that request until the voters change; L3 demands that they do
#pragma once

#include "broker_core/broker/notice.h"
#include "sim/clients/admin_call.h"
#include "sim/oracle/invariants/checker.h"
#include "sim/oracle/invariants/per_replica.h"

#include <cstdint>
#include <optional>
#include <set>
#include <utility>
#include <vector>

namespace brokersim {

class NewestMove : Checker {
public:
    NewestMove(const Evidence& evidence, const broker::Tuning& tuning);

    // The calls for one step of a node, in this order. Nodes are numbered from 1.
    /// listens: the node was running when the step began.
    void on_step(std::uint32_t node, const broker::Node& state, const broker::Event& event,
                 broker::Instant clock, bool listens);
    void on_accepted(const Move& move) { step_.accepted = move; }
    void on_datagram(std::uint32_t node, ByteSpan datagram);
    /// Not called if the process crashes inside the step.
    void on_step_over(std::uint32_t node, const broker::Node& state);

    void on_down(std::uint32_t node) { known_.reset(node); }

private:
    using Voters = std::vector<broker::BrokerId>;

    struct Request {
        Voters to;
        /// Its notices: the first, and one more each time that a leader adapts it to other voters.
        std::vector<broker::Reassignment> notices;
        std::optional<std::size_t> replaces;  // the request that its broker knew
    };
    /// A lower bound on the knowledge of one process about one partition.
    struct Known {
        std::optional<broker::Reassignment> highest;  // of all notices that it has met
        broker::Reassignment newest;                  // it certainly knows this one ...
        Time until;                                   // ... until then, by its monotonic clock
        bool is_due = false;                          // it leads, and has to pursue `newest`
        Time stepped_at;                              // while is_due
    };
    struct Step {
        broker::Instant clock;
        std::optional<Move> accepted;                        // and not announced so far
        std::vector<std::pair<PartitionId, Voters>> begun;   // moves that the leader has appended
        std::vector<std::pair<PartitionId, Voters>> before;  // of news: the target that it replaced
    };

    void on_heard(std::uint32_t node, const broker::Reassignment& notice);
    void on_announced(std::uint32_t node, const broker::Reassignment& notice);
    void note_moves(std::uint32_t node, const broker::Node& state, const broker::Event& event);
    void learn(std::uint32_t node, const broker::Reassignment& notice);
    void check_order(std::uint32_t node, PartitionId partition);
    void check_begun(std::uint32_t node, PartitionId partition, const Voters& to);
    void check_pursued(std::uint32_t node, PartitionId partition, const broker::Node& state);
    [[nodiscard]] bool knows(const Known& known) const {
        return step_.clock.monotonic < known.until;
    }
    [[nodiscard]] std::optional<std::size_t> request_of(const broker::Reassignment& notice) const;
    [[nodiscard]] bool was_asked(PartitionId partition, const Voters& to) const;

    Duration lifetime_;
    std::vector<std::vector<Request>> requests_;        // by partition, in the order of acceptance
    std::set<PartitionId> asked_;                       // the partitions that have requests
    std::set<std::pair<PartitionId, Voters>> ordered_;  // changes that bypass the protocol
    PerReplica<Known> known_;
    Step step_;
};

}  // namespace brokersim
