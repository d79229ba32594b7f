// Oracle: knows the truth about one run, and checks every rule against it.
//
// The world tells it what happens, and reports no violation itself. The rules are in five places:
//
//   invariants/, groups/   checkers of the typed events (events.h) that steps and messages give
//   host_rules.cpp         what a start, an exit, a disk error or an idle broker must look like
//   settled_records.cpp    what a broker may write into its manifest and its marks
//   progress.h             liveness during the faults
//   settlement.h           liveness after the faults
//
// With the rules switched off (benchmarks) the stream gets no event, and only disks are tracked.
#pragma once

#include "sim/clients/setting.h"
#include "sim/oracle/host.h"
#include "sim/oracle/node_records.h"

#include <map>
#include <optional>
#include <vector>

namespace brokersim {

/// Whether a partition exists, and who has led it. Hosts count from 0.
///
/// A partition exists once a broker serves it: from then on that broker's files restore it after a
/// crash, clients use it, and every rule applies to it. Before that, a crash may erase it without a
/// trace. It ends when the first broker removes it. The others follow, and once the faults are over
/// nothing of it may be left on any disk.
struct PartitionLife {
    bool exists = false;
    bool is_deleted = false;
    /// A leader has accepted its deletion, and the administrator has not given up on it.
    bool is_deletion_demanded = false;
    /// An administrator has interfered since the last sample, so L6 begins its window again.
    bool is_disturbed = false;

    std::uint32_t may_lead = 0;  // a bit for each host that was elected and has not stepped down
    std::optional<std::uint32_t> last_leader;
    std::optional<std::uint32_t> former_leader;  // the leader before last_leader
    Term highest_term;                           // in which any host led
    /// The host whose reply or disk write completed the quorum for the last commit.
    std::optional<std::uint32_t> tiebreaker;

    [[nodiscard]] bool is_to_be_deleted() const { return is_deletion_demanded || is_deleted; }
};

/// The key by which voters compare logs: last term, then last index (Raft paper, 5.4.1).
inline std::pair<Term, LogIndex> log_rank(const broker::raft::Raft& raft) {
    return {raft.log().last_term(), raft.log().last_index()};
}

class Oracle : public Setting {
public:
    /// `machines` need not be constructed before the run begins.
    Oracle(const Setting& setting, Hosts& machines, bool checks_invariants);

    const Hosts& hosts;

    [[nodiscard]] bool enabled() const { return enabled_; }
    [[nodiscard]] Model& model() { return model_; }
    [[nodiscard]] const Model& model() const { return model_; }
    [[nodiscard]] DiskTruth& truth() { return model_.disks; }
    [[nodiscard]] const DiskTruth& truth() const { return model_.disks; }
    [[nodiscard]] LossLedger& losses() { return model_.losses; }
    [[nodiscard]] const LossLedger& losses() const { return model_.losses; }
    [[nodiscard]] Violations& violations() { return violations_; }
    [[nodiscard]] const Violations& violations() const { return violations_; }

    /// Reports a violation whose check the caller has counted. The text follows the node's name.
    template <class... Arguments>
    void report(RuleId id, std::uint32_t node, fmt::format_string<const Arguments&...> predicate,
                const Arguments&... arguments) {
        report_formatted(violations_, id.id, id.where, node, predicate,
                         fmt::make_format_args(arguments...));
    }

    // The state of the cluster ----------------------------------------------------------------

    [[nodiscard]] PartitionLife& life(PartitionId id) { return lives_[id.value()]; }
    [[nodiscard]] const PartitionLife& life(PartitionId id) const { return lives_[id.value()]; }
    [[nodiscard]] const std::string& name_of(PartitionId id) const { return model_[id].name; }
    /// Whether some broker has begun to create the topic of this partition.
    [[nodiscard]] bool is_begun(const broker::PartitionInfo& info) const;

    [[nodiscard]] const Host& host_of(const broker::Member& member) const {
        return hosts[member.id.value() - 1];
    }
    /// The host that leads in the highest term; nullptr: none leads.
    [[nodiscard]] const Host* leader_of(PartitionId partition) const;
    /// The running replica with the most up-to-date log on the hosts in the bit mask `among`;
    /// nullptr if none of them serves the partition.
    [[nodiscard]] const broker::raft::Raft* furthest_replica(
        PartitionId partition, std::uint32_t among = UINT32_MAX) const;
    /// The latest committed configuration (with `former`, all earlier ones too), and that of
    /// furthest_replica(). The pointers are valid until the next event.
    [[nodiscard]] std::vector<const Configuration*> configurations_of(PartitionId partition,
                                                                      bool former = false) const;
    /// Whether damage took entries from its log that the other replicas have not given back yet.
    [[nodiscard]] bool withholds_vote(const Host& host, PartitionId partition) const {
        return truth().hard_state(host.number, partition).floor != Term{};
    }
    /// The same for any partition.
    [[nodiscard]] bool withholds_vote(const Host& host) const;
    /// Whether the host is free of faults, and has disk space and its vote.
    [[nodiscard]] bool is_healthy(const Host& host) const;
    /// The Raft state of each replica; without a partition, of the first few that are served.
    [[nodiscard]] reports::Exhibit replica_table(std::optional<PartitionId> partition) const;

    // Steps and messages ----------------------------------------------------------------------

    /// Steps and datagrams require enabled().
    [[nodiscard]] EventStream& stream() { return stream_; }
    template <class Event>
    void publish(const Event& event) {
        if (enabled_) {
            stream_.publish(event);
        }
    }
    /// Notes the elections and commits of the host's last step. Returns false if the step broke
    /// R25.compacted: checkers read new entries after the step, so they cannot follow such a node.
    [[nodiscard]] bool on_facts(const Host& host, const broker::Event& cause);

    struct Answer {
        std::int64_t epoch = -1;   // the broker's term of the first partition; -1: unknown
        std::uint32_t stored = 0;  // the number of batches that the response acknowledges
    };
    /// B13: returns whether a request on the connection awaits the response that the host sends.
    [[nodiscard]] bool awaits_response(const Host& host, const Connection& connection) {
        require(violations_, "B13", !connection.closed_by_broker, host.number,
                "answered on a connection that it had closed");
        return require(violations_, "B13", !connection.expected.empty(), host.number,
                       "sent a response without a request");
    }
    /// Checks a response, and stores the broker's term for each further partition in `tag`.
    /// payload: without its length.
    Answer on_response(Host& host, std::uint32_t connection, RequestTag& tag, ByteSpan payload);
    /// The host's process is gone, or its disk has changed while it was down.
    void on_down(std::uint32_t node);

    // Hosts: host_rules.cpp -------------------------------------------------------------------

    struct FailedStart {
        std::string reason;  // empty: the node starts
        bool tripped_check = false;
        bool lacks_space = false;
        broker::Probes probes{};
    };
    /// R24.start: returns whether its disk gave the broker a reason to refuse.
    [[nodiscard]] bool excuses(const Host& host, const FailedStart& failure);
    /// R24.stop, for a node that exits with an error: returns whether it had a reason.
    [[nodiscard]] bool excuses_exit(const Host& host);
    /// Reports a failed CHECK unless damage beyond the budget explains it, and returns the latter.
    [[nodiscard]] bool excuses(const Host& host, const broker::CheckFailure& failure);
    /// B15.mark, for a log that is recovered after a graceful stop.
    void check_clean_mark(const Host& host, const broker::wal::RecoveryReport& recovery);
    /// R27.unlisted, in the step in which the replica begins to serve.
    void check_listed(const Host& host, PartitionId partition);
    /// R24.directory, after the step that handled a sync of the directory.
    void check_directory_sync(const Host& host, const broker::DiskDone& done);
    /// B14.silent, after the step that handled a request with acks=0. proposed: Host::proposals()
    /// before that step.
    void check_silent_request(const Host& host, const Connection& connection,
                              std::uint64_t proposed);
    /// R26.target, after the leader was asked to hand over to itself.
    void check_self_transfer(const Host& host, PartitionId partition, bool accepted);
    /// R26.forced, after a replica without a leader was ordered to continue alone.
    void check_forced(const Host& host, PartitionId partition);
    /// L8, for a broker that serves and has been idle for a while.
    void check_leaks(const Host& host);

    // What a broker records or tells as settled (R32): settled_records.cpp --------------------

    /// A write to a file of the whole directory completes.
    void check_manifest(const Host& host, ByteSpan written);
    /// The creation of a file of the partition completes.
    void check_mark(const Host& host, PartitionId partition, std::string_view name);
    /// The broker has read a request for a move. Returns the number of the wish that it had then.
    std::uint64_t note_move(const Host& host, std::uint32_t call);

    /// A generous bound on the events of a healthy run so far. A run that hits its event limit with
    /// more is a livelock (L5). messages: how many the workload has had to send.
    [[nodiscard]] std::uint64_t usual_events(std::uint64_t messages) const;
    /// The run is over: checks its work (L5), and writes the ends of the logs to the history.
    void on_end(std::uint64_t events, std::uint64_t usual);
    /// Records the final read of a partition that no client can read: disk_drain.cpp.
    void drain_from_disks(PartitionId partition);

private:
    void check_move_stored(const Host& host, const RequestTag& tag, ByteSpan payload);

    bool enabled_;
    Model model_;
    Violations violations_;
    Evidence evidence_;
    EventStream stream_;
    NodeRecords records_;
    std::vector<PartitionLife> lives_;
    /// The results of note_move(), by node and call.
    std::map<std::pair<std::uint32_t, std::uint32_t>, std::uint64_t> wishes_read_;
};

}  // namespace brokersim
