// One consumer group: its members, and the generation that they agree on.
//
//   empty      -> preparing   a consumer joins
//   preparing  -> completing  every member has joined again, or the rebalance timeout is over,
//                             which removes the others. A new generation begins, and each member
//                             learns its leader, which gets the list of all
//   completing -> stable      the leader has sent the assignment, and each member gets its part
//   stable, completing -> preparing   a member joins, leaves, or falls silent for its session
//                             timeout; heartbeats tell the others to join again
//   completing -> preparing   the leader has sent no assignment within the rebalance timeout: the
//                             members that do not wait for one are removed
//   any        -> empty       no member is left
//
// The group knows no clock and no connections: times are arguments, and answers to requests that
// wait come back as Answers. Source: Kafka protocol guide, "Consumer groups"; KIP-62, KIP-134 (a
// new group waits a moment for more members).
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/base/ids.h"
#include "broker_core/base/time.h"
#include "broker_core/base/tuning.h"
#include "broker_core/protocol/error_code.h"

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace broker::groups {

using protocol::KafkaError;

/// The request that an answer is for.
struct Caller {
    ConnectionId connection;
    std::uint64_t slot = 0;

    friend auto operator<=>(const Caller&, const Caller&) = default;
};

/// A way to assign partitions that a member supports, and what it tells the leader for it.
struct Protocol {
    std::string name;
    Bytes metadata;

    friend bool operator==(const Protocol&, const Protocol&) = default;
};

struct JoinRequest {
    std::string member;  // empty: a new one
    std::string client;
    Duration session_timeout;
    Duration rebalance_timeout;
    std::string protocol_type;
    std::vector<Protocol> protocols;  // the preferred one first
    std::string host = {};
};

struct Member {
    std::string id;
    std::string client;
    std::string host;
    Duration session_timeout;
    Duration rebalance_timeout;
    std::vector<Protocol> protocols;
    Bytes assignment;
    Time silent_until;  // removed then, unless it waits for an answer
    // Requests that wait. A client may repeat one, and each then gets the same answer.
    std::vector<Caller> joining;  // for the next generation
    std::vector<Caller> syncing;  // for the leader's assignment

    [[nodiscard]] bool has_joined() const { return !joining.empty(); }
    [[nodiscard]] bool waits() const { return has_joined() || !syncing.empty(); }
    /// What the leader of the group needs for the assignment; empty without that protocol.
    [[nodiscard]] ByteSpan metadata_for(std::string_view protocol) const;
};

/// What another coordinator needs to resume a stable group.
struct Generation {
    std::int32_t number = 0;
    std::string protocol_type;
    std::string protocol;
    std::string leader;
    std::vector<Member> members;
};

struct JoinAnswer {
    Caller to;
    KafkaError error = KafkaError::none;
    std::int32_t generation = -1;
    std::string protocol;
    std::string leader;
    std::string member;
    std::vector<Protocol> members;  // for the leader: id and metadata of each
};

struct SyncAnswer {
    Caller to;
    KafkaError error = KafkaError::none;
    Bytes assignment;
    // Of an assignment: the membership that it is for.
    std::string member = {};
    std::int32_t generation = -1;
    std::string group = {};  // set by the coordinator
};

struct Answers {
    std::vector<JoinAnswer> joins;
    std::vector<SyncAnswer> syncs;
};

struct Assignment {
    std::string member;
    Bytes bytes;
};

enum class GroupState : std::uint8_t { empty, preparing, completing, stable };

class Group {
public:
    explicit Group(const GroupTuning& tuning) : tuning_{tuning} {}

    /// Makes an empty group stable with this generation. The sessions of its members begin now.
    void resume(Time now, Generation generation);
    /// Requires a stable group.
    [[nodiscard]] Generation generation() const {
        return Generation{generation_, protocol_type_, protocol_, leader_, members_};
    }

    /// new_member: the id for the member if the request names none; never used before.
    /// Refuses a request that would let the group exceed groups.member_list_max_bytes.
    void join(Time now, JoinRequest request, std::string new_member, const Caller& caller,
              Answers& answers);
    /// assignments: empty unless the member is the leader.
    void sync(Time now, std::string_view member, std::int32_t generation,
              std::vector<Assignment> assignments, const Caller& caller, Answers& answers);
    KafkaError heartbeat(Time now, std::string_view member, std::int32_t generation);
    KafkaError leave(Time now, std::string_view member, Answers& answers);
    /// Whether such a member may commit offsets now. generation -1: a consumer that assigns its
    /// partitions itself, which only an empty group allows.
    KafkaError may_commit(Time now, std::string_view member, std::int32_t generation);
    /// A new member that never learned its id cannot come back, so it leaves with its connection.
    void on_connection_closed(Time now, ConnectionId connection, Answers& answers);
    void on_deadline(Time now, Answers& answers);
    /// Ends every request that waits, with this error.
    void refuse_waiting(KafkaError error, Answers& answers);

    [[nodiscard]] Time next_deadline() const;
    [[nodiscard]] GroupState state() const { return state_; }
    [[nodiscard]] const std::vector<Member>& members() const { return members_; }
    [[nodiscard]] const std::string& protocol_type() const { return protocol_type_; }
    /// Of the present generation; empty: none is agreed on.
    [[nodiscard]] const std::string& protocol() const { return protocol_; }

private:
    Member* find(std::string_view member);
    /// The member that such a request comes from; else why it is refused.
    KafkaError check(std::string_view member, std::int32_t generation, Member*& found);
    /// The names of those that every member supports.
    [[nodiscard]] std::set<std::string_view> common_protocols() const;
    [[nodiscard]] bool shares_protocol(const std::vector<Protocol>& protocols) const;
    /// What the members other than `except` may take in the leader's JoinGroup response.
    [[nodiscard]] std::size_t listed_bytes_without(const Member* except) const;
    void prepare(Time now, Answers& answers);
    /// Begins the next generation if no member is missing, or its time is over.
    void maybe_complete(Time now, Answers& answers);
    void choose_protocol();
    void answer_join(Time now, Member& member, const Caller& caller, Answers& answers) const;
    /// Removes these members together, and lets the others join again.
    void remove(Time now, const std::vector<std::string>& ids, Answers& answers);

    GroupTuning tuning_;
    std::vector<Member> members_;  // in order of joining
    GroupState state_ = GroupState::empty;
    std::int32_t generation_ = 0;
    std::string protocol_type_;
    std::string protocol_;
    std::string leader_;
    bool is_resumed_ = false;           // its members are known with the chosen protocol only
    Time settles_at_;                   // a new group does not begin its generation before
    Time complete_by_ = Time::never();  // while preparing or completing
};

}  // namespace broker::groups
