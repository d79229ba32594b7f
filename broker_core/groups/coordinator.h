// The coordinator: serves every consumer group, as long as this broker leads the partition of the
// topic `__consumer_offsets`.
//
// Committed offsets are in the log, and their table here is what its committed records add up to.
// The table of generations is ahead of the log: the caller appends its changes, and reports their
// commit.
//
// Only a group without members loses anything (KIP-211). An offset expires after the retention that
// its commit named, or else groups.offsets_retention after both its commit and the last member's
// departure. The generation goes after the last offset.
#pragma once

#include "broker_core/groups/expiry.h"
#include "broker_core/groups/generation_table.h"
#include "broker_core/groups/group.h"
#include "broker_core/groups/offset_rewrite.h"
#include "broker_core/groups/pending_ids.h"

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace broker::groups {

class Coordinator {
public:
    /// seed: of the ids for new members. No two coordinators may have the same one, or a member of
    /// the former would pass for a member of the next. `probes` must outlive the coordinator.
    Coordinator(std::uint64_t seed, const Tuning& tuning, Probes& probes);

    /// Resumes the groups that generations() has loaded. Must precede every request.
    void resume(Time now);

    /// Errors: invalid_session_timeout, member_id_required; those of Group.
    void join(Time now, std::string_view group, JoinRequest request, const Caller& caller);
    void sync(Time now, std::string_view group, const Sender& sender,
              std::vector<Assignment> assignments, const Caller& caller);
    KafkaError heartbeat(Time now, std::string_view group, const Sender& sender);
    KafkaError leave(Time now, std::string_view group, const Sender& sender);
    KafkaError may_commit(Time now, std::string_view group, const Sender& sender);
    /// Gives an offset that the caller is about to append its group time, and awaits its expiry.
    void stamp(Time now, std::string_view group, CommittedOffset& committed);
    /// Forgets an empty group and its last generation. Its offsets are the caller's to delete.
    void erase(std::string_view group);
    void on_connection_closed(Time now, ConnectionId connection);
    void on_deadline(Time now);
    /// The records to append for expiry(): a portion of deletions, and a mark. May also change
    /// generations(). The next call must wait until these and the pending batches are committed.
    std::vector<Bytes> expire(Time now, std::int64_t now_ms,
                              const std::deque<PendingBatch>& pending);
    [[nodiscard]] const Expiry& expiry() const { return expiry_; }
    void refuse_waiting(Time now, KafkaError error);
    [[nodiscard]] Time next_deadline() const {
        return deadlines_.empty() ? Time::never() : deadlines_.begin()->first;
    }

    /// Counts the changes that groups have made to generations().
    [[nodiscard]] std::uint64_t revision() const { return revision_; }
    /// The changes up to this revision are committed.
    void on_stored(Time now, std::uint64_t revision);

    /// Answers to requests that waited; the caller takes them.
    [[nodiscard]] Answers& answers() { return answers_; }
    /// nullptr: it has neither members nor a generation.
    [[nodiscard]] const Group* find(std::string_view group) const;
    [[nodiscard]] const std::map<std::string, Group, std::less<>>& groups() const {
        return groups_;
    }
    [[nodiscard]] const PendingIds& pending_ids() const { return pending_ids_; }
    [[nodiscard]] GenerationTable& generations() { return generations_; }
    [[nodiscard]] OffsetTable& offsets() { return offsets_; }
    [[nodiscard]] const OffsetTable& offsets() const { return offsets_; }

private:
    /// Lets `act` change the group, which is empty if it does not exist, and updates the indexes.
    template <class Act>
    void change(Time now, std::string_view group, Act act);
    /// The group time at which the offset expires if the group has no members since the other one.
    [[nodiscard]] Time end_of(const CommittedOffset& committed, Time empty_since) const;
    /// An id that no member of any coordinator has had, and that begins with `name`.
    std::string next_id(std::string_view name);

    GroupTuning tuning_;
    Probes& probes_;
    std::uint64_t seed_;
    std::uint64_t named_ = 0;  // members
    std::map<std::string, Group, std::less<>> groups_;
    PendingIds pending_ids_;
    GenerationTable generations_;
    std::uint64_t revision_ = 0;
    OffsetTable offsets_;
    Expiry expiry_;
    Answers answers_;
    // Indexes, so that no request costs time for each group. The views are keys of groups_.
    std::set<std::pair<Time, std::string_view>> deadlines_;
    std::map<std::string_view, std::uint64_t> unstored_;  // the revision of each one's last change
    std::map<Caller, std::string> waiting_;               // the group of each unanswered request
};

}  // namespace broker::groups
