// ResumedGroups: checks G5.resumed. A new coordinator resumes each group in a state that an earlier
// one had, and in none before the last state that a client was told of. So a change of coordinator
// neither removes members nor begins a rebalance.
//
// A group that is too large for one record may be resumed without assignments, or without members.
#pragma once

#include "sim/oracle/groups/group_call.h"
#include "sim/oracle/invariants/checker.h"

#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <string_view>

namespace brokersim {

class ResumedGroups : Checker {
public:
    ResumedGroups(const Evidence& evidence, const broker::BrokerTuning& tuning)
        : Checker{evidence}, record_max_bytes_{tuning.message_max_bytes / 2} {}

    void on_resumed(std::uint32_t node, const CoordinatorView& view);
    void on_change(const LogPlace& place, const std::string& name, const GroupView& group);
    /// A successful JoinGroup or SyncGroup answer has left for this member.
    void on_told(const GroupCall& call, std::string_view member, std::int32_t generation);
    /// The deletion of this group was acknowledged.
    void on_deleted(const GroupCall& call, std::string_view name);
    void on_loss() { groups_.clear(); }

private:
    struct State {
        LogPlace place;
        GroupView group;
    };
    struct Group {
        std::deque<State> states;  // in the order of the log
        bool is_first_stored = false;

        /// Drops the states before the first one that `is_told`, if there is one.
        template <class IsTold>
        void begin_at(IsTold is_told);
    };

    [[nodiscard]] bool restores(const GroupView& resumed, const GroupView& former) const;

    std::size_t record_max_bytes_;
    std::map<std::string, Group, std::less<>> groups_;
};

}  // namespace brokersim
