// One consumer group: the generations that its members agree on.
//
//   empty      -> preparing   a consumer joins
//   preparing  -> completing  every member has joined again, or the rebalance timeout is over,
//                             which removes the others unless they are static. A new generation
//                             begins, and each member learns its leader, which gets the list of all
//   completing -> stable      the leader has sent the assignment, and each member gets its part
//   stable, completing -> preparing   a member joins, leaves, falls silent for its session timeout,
//                             or sends no SyncGroup within the rebalance timeout;
//                             heartbeats tell the others to join again
//   any        -> empty       no member is left
//
// A member learns a generation, its id and its assignment only once the log has them, so no later
// coordinator takes them back. Until then its request waits, for at most groups.commit_timeout.
//
// Source: Kafka protocol guide, "Consumer groups"; KIP-62, KIP-134 (a new group waits a moment for
// more members), KIP-345 (static members).
#pragma once

#include "broker_core/groups/requests.h"
#include "broker_core/groups/roster.h"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace broker::groups {

/// The stored state from which the next coordinator resumes a group.
struct Generation {
    std::int32_t number = 0;
    std::string protocol_type;
    std::string protocol;
    std::string leader;  // empty: there is no assignment, and the members must join again
    std::vector<Member> members;
    std::optional<Time> empty_since;  // nullopt: it had members, perhaps more than a record holds
};

/// The id for a consumer that joins without a membership. The group has never had this id.
struct NewId {
    std::string id;
    bool is_known = false;  // to the consumer
};

enum class GroupState : std::uint8_t { empty, preparing, completing, stable };

class Group {
public:
    /// Requires a new group. The sessions of the members begin now.
    void resume(const Step& step, Generation generation);

    /// new_id: nullopt if the request claims to come from a member. Refuses a request that would
    /// let the group exceed groups.member_list_max_bytes.
    void join(const Step& step, JoinRequest request, std::optional<NewId> new_id,
              const Caller& caller);
    /// assignments: empty unless the member is the leader.
    void sync(const Step& step, const Sender& sender, std::vector<Assignment> assignments,
              const Caller& caller);
    KafkaError heartbeat(const Step& step, const Sender& sender);
    /// Whether such a member may commit offsets now. Generation -1: a consumer that assigns its
    /// partitions itself, which only an empty group allows.
    KafkaError may_commit(const Step& step, const Sender& sender);
    /// The generation does not count. An administrator names a static member by its instance alone.
    KafkaError leave(const Step& step, const Sender& sender);
    void on_connection_closed(const Step& step, ConnectionId connection);
    void on_deadline(const Step& step);
    /// Ends every request that waits, with this error.
    void refuse_waiting(const Step& step, KafkaError error);

    /// Whether the group needs a new record. The caller then stores it, and calls on_stored() when
    /// the latest one is committed.
    bool take_change();
    void on_stored(const Step& step);

    [[nodiscard]] Time next_deadline() const;
    [[nodiscard]] GroupState state() const { return state_; }
    /// The number of the last generation that began; 0: none has.
    [[nodiscard]] std::int32_t generation() const { return generation_; }
    [[nodiscard]] const std::vector<Member>& members() const { return roster_.members(); }
    [[nodiscard]] const std::string& protocol_type() const { return protocol_type_; }
    /// Of the present generation; empty: none is agreed on.
    [[nodiscard]] const std::string& protocol() const { return protocol_; }
    [[nodiscard]] const std::string& leader() const { return leader_; }
    /// The group time at which its last member went.
    [[nodiscard]] Time empty_since() const { return empty_since_; }

private:
    enum class Record : std::uint8_t { stored, changed, taken };

    /// Why a consumer cannot join with this id and request, as `member` or, if nullptr, anew.
    KafkaError check_fit(const Step& step, std::string_view id, const JoinRequest& request,
                         const Member* member);
    /// Gives the place of a static member to a new process with its instance id. Returns whether
    /// the present generation can go on.
    bool replace(const Step& step, Member& member, JoinRequest request, std::string new_id);
    /// Finds the member of the present generation that sent a request, and renews its session.
    KafkaError hear_from(const Step& step, const Sender& sender, Member*& found);
    /// Begins a rebalance, unless one is under way.
    void prepare(const Step& step);
    /// Removes members together, and lets the others join again. Returns their number.
    std::size_t remove_if(const Step& step, const std::function<bool(const Member&)>& goes);
    /// Ends every call that changes the group: does whatever has become due.
    void advance(const Step& step);
    /// Begins the next generation if no member is missing, or its time is over.
    void maybe_complete(const Step& step);
    /// Answers the requests that the present generation can answer. Requires that it is stored.
    void answer_waiting(const Step& step);

    Roster roster_;
    GroupState state_ = GroupState::empty;
    std::int32_t generation_ = 0;
    std::string protocol_type_;
    std::string protocol_;
    std::string leader_;
    Record record_ = Record::stored;
    Time settles_at_;                   // a rebalance does not end before
    Time complete_by_ = Time::never();  // while preparing
    Time empty_since_;
};

}  // namespace broker::groups
