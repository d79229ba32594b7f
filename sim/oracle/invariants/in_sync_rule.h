// InSyncRule: whether a leader knows which replicas are in sync. Checks B19.
//
//   B19          it admits a batch while too few are
//   B19.named    it names one to clients that is not
//   B19.omitted  it does not count one that is, or omits it for clients or other brokers
//   B19.sender   a broker sends a notice about them for a term that it does not lead
//   B19.untold   a leader does not tell the other brokers of a voter that is not
//
// A replica is in sync if it answers and stores what the leader had one or two periods of its
// quorum check ago. The rule brackets that by the confirmations that reach the leader. A voter may
// be in sync if it has confirmed what the leader had four periods ago. It must be for the next half
// period if it answers and has confirmed what the leader had half a period ago.
#pragma once

#include "broker_core/base/fifo.h"
#include "broker_core/broker/fact.h"
#include "broker_core/broker/node.h"
#include "broker_core/broker/notice.h"
#include "broker_core/protocol/metadata.h"
#include "broker_core/raft/message.h"
#include "sim/devices/connection.h"
#include "sim/oracle/invariants/checker.h"
#include "sim/oracle/invariants/per_replica.h"

#include <cstdint>
#include <optional>
#include <set>
#include <vector>

namespace brokersim {

class InSyncRule : Checker {
public:
    InSyncRule(const Evidence& evidence, const broker::Tuning& tuning);

    void on(const AnyReplyHandled& event);
    void on(const LeaderAppended& event);
    void on(const FateSettled& event);
    void on(const ProduceAnswered& event);
    void on(const MetadataAnswered& event);
    void on(const SyncNoticeSent& event);
    void on(const TimerOverdue& event);
    void on(const ProcessEnded& event);

private:
    struct Follower {
        broker::Member member;
        LogIndex ever_confirmed;  // to this leader: it may count as in sync by this
        /// Since it last rejected an append and since it votes: it must count as in sync by this.
        LogIndex still_confirmed;
        std::optional<Time> out_since;  // in virtual time: it is a voter and not in sync
        Time told_at;   // the last notice of that, or out_since, by the leader's clock
        Time in_since;  // in virtual time: it must be in sync without a break
        Time in_until;  // .. before this time, by the leader's clock

        void forget() {
            still_confirmed = LogIndex{};
            in_until = Time{};
        }
    };
    struct End {
        Time since;
        LogIndex index;
    };
    /// Of one replica while it leads a term.
    struct Leadership {
        Term term;
        std::vector<Follower> followers;
        broker::Fifo<End> ends;  // of its log; the first one is old enough
        Time seen;
        std::optional<Time> few_since;  // in virtual time: too few replicas are in sync
    };

    /// Notes the end of the leader's log.
    void follow(Leadership& leadership, const broker::Replica& leader, Time now) const;
    void count(std::uint32_t node, Leadership& leadership, const broker::Replica& leader, Time now);
    /// Whether the log reached no further than `index` half a period ago.
    [[nodiscard]] bool is_recent(const Leadership& leadership, LogIndex index, Time now) const;
    void check_counted(std::uint32_t node, const Leadership& leadership,
                       const broker::Replica& leader, const Follower& follower, Time now);
    /// Whether the broker is a voter on one disk only, and must be in sync.
    [[nodiscard]] static bool must_be_named(const Leadership& leadership, const Follower& follower,
                                            Time now);
    void report_omitted(std::uint32_t node, PartitionId partition, const Follower& follower,
                        Mechanism mechanism, const char* how);
    void report_untold(std::uint32_t node, PartitionId partition, const Follower& follower);
    void check_named(std::uint32_t node, const RequestTag& tag, const broker::Replica& leader,
                     const broker::protocol::MetadataPartition& named);

    broker::Duration period_;
    bool demands_copies_;  // some topic does
    PerReplica<Leadership> leaderships_;
    std::set<std::uint64_t> admitted_;  // attempts without an answer; by broker::attempt_number()
};

}  // namespace brokersim
