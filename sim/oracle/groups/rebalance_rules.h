// RebalanceRules: compares each change of one group at one coordinator with the requests that have
// reached it, and with the coordinator's clock. Checks G5.
//
//   G5.admitted   a member appears or changes, and no JoinGroup says so
//   G5.removed    a member goes before its session or a rebalance timeout is over
//   G5.kept       a member stays beyond its session, or owes its SyncGroup beyond the timeout
//   G5.needless   a rebalance begins though members and subscriptions are the same
//   G5.missing    they change, or the leader asks for a rebalance, and none begins
//   G5.early      a generation forms without the JoinGroup of a member
//   G5.late       it does not form though all have long joined, or the timeout is over
//   G5.protocol   its protocol has not won the members' vote, or its leader has not joined
//
// Each timeout is known only within bounds: it restarts between the arrival of a request and its
// answer.
#pragma once

#include "sim/oracle/groups/group_call.h"
#include "sim/oracle/invariants/checker.h"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

namespace brokersim {

class RebalanceRules : Checker {
public:
    /// view: the group as the coordinator finds it now.
    RebalanceRules(const Evidence& evidence, const broker::GroupTuning& tuning, std::uint32_t node,
                   std::string name, const GroupView& view, Time now);

    /// call: the request about this group that arrived in this step; nullptr: none did.
    void on_step(const GroupView& before, const GroupView& after, const GroupCall* call, Time now);
    /// The coordinator has answered the request, or its connection has ended.
    /// member: the id in a successful JoinGroup answer.
    void on_ended(const GroupCall& call, std::string_view member, Time now);
    void on_closed(broker::ConnectionId connection);

private:
    struct Session {
        Time earliest_start;
        Time latest_start;
        /// The connections of its JoinGroup requests in this rebalance, and of its SyncGroup
        /// requests that wait for the leader.
        std::set<broker::ConnectionId> joins;
        std::set<broker::ConnectionId> syncs;
        std::vector<const GroupCall*> unanswered;  // its JoinGroup and SyncGroup requests
        bool is_newcomer = true;                   // it has been in no generation
        bool knows_id = true;
        bool is_resumed = false;  // it has sent this coordinator no JoinGroup
        std::optional<Time> may_owe_sync_since;
        std::optional<Time> owes_sync_since;
    };

    void note_request(const GroupView& before, const GroupView& after, const GroupCall& call,
                      Time now);
    void check_admissions(const GroupView& before, const GroupView& after, const GroupCall* call);
    /// Returns whether a member has gone, other than by the return of its instance.
    bool check_removals(const GroupView& before, const GroupView& after, const GroupCall* call,
                        Time now);
    /// may_have_failed: the requests that wait, because the log has not stored their generation.
    [[nodiscard]] bool may_expire(const MemberView& member, const GroupView& before,
                                  bool may_have_failed, Time now) const;
    void check_rebalance(const GroupView& before, const GroupView& after, const GroupCall* call,
                         bool has_lost_member);
    void begin_rebalance(const GroupView& before, const GroupView& after, Time now);
    void check_generation(const GroupView& after, Time now);
    void check_timeouts(const GroupView& group, Time now);
    template <class Text>
    void report(const char* id, Text text);

    broker::GroupTuning limits_;
    std::uint32_t node_;
    std::string name_;
    std::map<std::string, Session, std::less<>> sessions_;  // by member id
    Time began_;                                            // the present rebalance
    Time overdue_from_;          // its timeout runs from here at the latest
    std::size_t joined_ = 0;     // members that wait for it to end
    Time complete_since_;        // they have been all members, and no other has come
    Time settles_at_;            // it does not end before
    Duration shortest_timeout_;  // bounds of the rebalance timeout, as members come and go
    Duration longest_timeout_;
};

}  // namespace brokersim
