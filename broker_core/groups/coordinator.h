// The coordinator: serves every consumer group, as long as this broker leads the partition of the
// topic `__consumer_offsets`.
//
// Committed offsets are in the log, and their table here is what its committed records add up to.
// The table of generations is ahead of the log: the caller appends its changes.
#pragma once

#include "broker_core/groups/generation_table.h"
#include "broker_core/groups/group.h"
#include "broker_core/groups/offset_table.h"

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>

namespace broker::groups {

class Coordinator {
public:
    /// seed: of the ids for new members. No two coordinators may have the same one, or a member of
    /// the former would pass for a member of the next.
    explicit Coordinator(std::uint64_t seed, const GroupTuning& tuning = {},
                         std::uint64_t generation_max_bytes = UINT64_MAX)
        : tuning_{tuning}, seed_{seed}, generations_{generation_max_bytes} {}

    /// Resumes the groups that generations() has loaded. Must precede every request.
    void resume(Time now);

    /// Errors: invalid_group_id, invalid_session_timeout; the others of Group::join().
    void join(Time now, std::string_view group, JoinRequest request, const Caller& caller);
    void sync(Time now, std::string_view group, std::string_view member, std::int32_t generation,
              std::vector<Assignment> assignments, const Caller& caller);
    KafkaError heartbeat(Time now, std::string_view group, std::string_view member,
                         std::int32_t generation);
    KafkaError leave(Time now, std::string_view group, std::string_view member);
    KafkaError may_commit(Time now, std::string_view group, std::string_view member,
                          std::int32_t generation);
    void on_connection_closed(Time now, ConnectionId connection);
    void on_deadline(Time now);
    void refuse_waiting(KafkaError error);
    [[nodiscard]] Time next_deadline() const {
        return deadlines_.empty() ? Time::never() : deadlines_.begin()->first;
    }

    /// Answers to requests that waited; the caller takes them.
    [[nodiscard]] Answers& answers() { return answers_; }
    /// nullptr: it has no members, and had none lately.
    [[nodiscard]] const Group* find(std::string_view group) const;
    [[nodiscard]] const std::map<std::string, Group, std::less<>>& groups() const {
        return groups_;
    }
    [[nodiscard]] GenerationTable& generations() { return generations_; }
    [[nodiscard]] OffsetTable& offsets() { return offsets_; }
    [[nodiscard]] const OffsetTable& offsets() const { return offsets_; }

private:
    /// Lets `act` change the group, which is empty if it does not exist, and updates the indexes.
    template <class Act>
    void change(std::string_view group, Act act);

    GroupTuning tuning_;
    std::uint64_t seed_;
    std::uint64_t named_ = 0;  // members
    std::map<std::string, Group, std::less<>> groups_;
    GenerationTable generations_;
    OffsetTable offsets_;
    Answers answers_;
    // Indexes, so that no request costs time for each group.
    std::set<std::pair<Time, std::string_view>> deadlines_;  // the names are the keys of groups_
    std::map<Caller, std::string> waiting_;                  // the group of each unanswered request
};

}  // namespace broker::groups
