// RepeatedAppends: a leader that does more for a follower than it has to. Checks L5.
//
//   L5.repeats  it sends entries again without a reason
//   L5.singles  it sends old entries one by one, though several fit into an append
//
// Datagrams overtake each other, so a single rejection proves no loss. A leader whose follower
// accepts its appends goes back only when rejections last for half a heartbeat. Without that
// patience each reordered datagram would repeat the whole window. The rule sees the messages alone,
// not what the leader believes of its follower.
#pragma once

#include "broker_core/raft/message.h"
#include "sim/oracle/invariants/checker.h"
#include "sim/oracle/invariants/per_replica.h"

#include <cstdint>
#include <optional>
#include <vector>

namespace brokersim {

class RepeatedAppends : Checker {
public:
    RepeatedAppends(const Evidence& evidence, const broker::Tuning& tuning);

    void on(const MessageSent<MessageKind::append>& event);
    /// The entries behind the snapshot follow again.
    void on(const MessageSent<MessageKind::snapshot>& event);
    void on(const ReplyHandled<MessageKind::append_reply>& event);
    void on(const StaleReply& event);

private:
    /// From a leader to one follower.
    struct Link {
        broker::DiskUuid leader_disk;
        Term term;
        LogIndex changed;  // the last change of members: a follower may have left and come back
        LogIndex end;      // the last entry sent
        /// The follower stores all that was sent until the leader last went back.
        bool is_steady = false;
        LogIndex steady_at;                 // .. namely up to here
        std::optional<Time> refused_since;  // since then: the first rejection
        bool has_late_reply = false;        // since then, one of an earlier term
        LogIndex stored;                    // by the leader, at the last reply
        LogIndex leader_end;                // the same, before its last append
        std::uint32_t singles = 0;          // appends in a row of one entry, though it had more
    };

    struct Follower {
        broker::Member member;
        Link link;
    };

    void count_single(PartitionId partition, const broker::raft::Message& append, Link& link);

    Link& link_of(PartitionId partition, const broker::raft::Message& message,
                  const broker::Member& leader, const broker::Member& follower);

    broker::Duration patience_;
    std::uint64_t append_bytes_;                   // of frames that surely fit into an append
    PerReplica<std::vector<Follower>> followers_;  // of each leader
};

}  // namespace brokersim
