// The members of one group, with the requests of each that wait, and the protocols that they share.
#pragma once

#include "broker_core/groups/requests.h"

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace broker::groups {

struct Member {
    std::string id;
    std::optional<std::string> instance;  // of a static member
    std::string client;
    std::string host;
    Duration session_timeout;
    Duration rebalance_timeout;
    std::vector<Protocol> protocols;
    Bytes assignment;
    bool knows_id = false;          // an answer has told the client
    bool in_generation = false;     // false: it has come since the present generation began
    bool is_resumed = false;        // only the chosen one of its protocols is known
    Time silent_until;              // its session ends then, unless it waits for an answer
    Time sync_by = Time::never();   // it knows the generation, and has not asked for its assignment
    Time store_by = Time::never();  // its requests wait for the log, and are refused then
    // Requests that wait. A client may repeat one, and each then gets the same answer.
    std::vector<Caller> joining;
    std::vector<Caller> syncing;

    [[nodiscard]] bool has_joined() const { return !joining.empty(); }
    [[nodiscard]] bool waits() const { return has_joined() || !syncing.empty(); }
    /// Whether it has lost its first JoinGroup. It owns nothing, so no group needs to wait for it.
    [[nodiscard]] bool is_stranded() const {
        return !instance && !waits() && !(knows_id && in_generation);
    }

    void renew_session(Time now) { silent_until = now + session_timeout; }
    /// Takes over what a consumer says about itself.
    void update(JoinRequest request);
    // Each of these ends requests that wait, and then renews the session.
    void refuse_joins(const Step& step, KafkaError error);
    void refuse_syncs(const Step& step, KafkaError error);
    void drop_requests(Time now, ConnectionId closed);

private:
    void on_request_ended(Time now);
};

class Roster {
public:
    /// In order of joining. Adding or removing a member invalidates references.
    [[nodiscard]] std::vector<Member>& members() { return members_; }
    [[nodiscard]] const std::vector<Member>& members() const { return members_; }
    /// nullptr: there is none.
    [[nodiscard]] Member* find(std::string_view id);
    [[nodiscard]] Member* find_instance(std::string_view instance);
    /// Finds the member that sent a request, whatever its generation; else says why there is none.
    KafkaError identify(const Sender& sender, Member*& found);
    /// Refuses the requests of the members that it removes. Returns their number.
    std::size_t remove_if(const Step& step, const std::function<bool(const Member&)>& goes);

    /// Whether all members but `except` support one of these protocols.
    [[nodiscard]] bool shares_protocol(const std::vector<Protocol>& protocols,
                                       const Member* except) const;
    /// Each member votes for the first of its protocols that all support. Requires a member.
    [[nodiscard]] std::string choose_protocol() const;
    /// The most that the members may take in the leader's JoinGroup response if a consumer with
    /// this id and request joins, in place of `except`.
    [[nodiscard]] std::size_t listed_bytes_with(std::string_view id, const JoinRequest& request,
                                                const Member* except) const;
    /// The longest of its members.
    [[nodiscard]] Duration rebalance_timeout() const;

private:
    /// The protocols that all members but `except` support; nullopt: there are no such members.
    [[nodiscard]] std::optional<std::set<std::string_view>> common_protocols(
        const Member* except) const;

    std::vector<Member> members_;
};

}  // namespace broker::groups
