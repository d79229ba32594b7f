// PartitionModel: what one partition has promised, and what its replicas hold.
//
// The committed log takes each entry from the first replica that reports it committed; R7 checks in
// the same step that the disks of a quorum hold it. Rules get the model as const.
//
// Only the model deals with legal losses (loss_ledger.h). A quorum that has legally lost committed
// entries may elect a leader that lacks them. When that leader commits in its own term, the model
// replaces the committed log by the leader's. Nodes of earlier terms may still report the former
// history, which is then *superseded*. Rules only ask what is still owed.
#pragma once

#include "broker_core/broker/topics.h"
#include "sim/oracle/loss_ledger.h"
#include "sim/oracle/model/client_promises.h"
#include "sim/oracle/model/leader_lineage.h"
#include "sim/oracle/model/producer_order.h"

#include <map>
#include <set>
#include <string>

namespace brokersim {

/// A replica in its present process.
struct ReplicaModel {
    InfoLog log;
    LogIndex commit = {};               // as reported; it falls only after a legal loss
    std::optional<Term> leads_in = {};  // nothing: it does not lead
    LogIndex start_moved_by = {};       // the last applied entry that deleted records
    std::int64_t log_start = 0;
    std::set<std::pair<std::int64_t, std::uint32_t>> truncated = {};  // batches: offset, checksum
};

/// Nodes are numbered from 1.
class PartitionModel {
public:
    PartitionModel(const broker::Topics& topics, PartitionId partition, LossLedger& losses,
                   const broker::partition::ProducerStateOptions& options);

    PartitionId id;
    std::string name;  // "orders/0"
    InfoLog committed;
    ProducerOrder producers;  // by the committed log
    ClientPromises promises;
    std::vector<ReplicaModel> replicas;  // by node - 1
    /// By the entry that moved the log start: where it moved it on the first replica.
    std::map<LogIndex, std::int64_t> log_starts;
    /// The last index at which any leader named the member a voter, whatever became of that entry.
    std::map<broker::Member, LogIndex> named_voters;
    /// An operator's orders to continue with these voters alone, by the term that each begins.
    std::multimap<Term, std::vector<broker::Member>> forced;
    /// The last term that replaced committed entries; 0: none did.
    Term lineage;
    std::uint64_t elections = 0;
    /// The partition was deleted. The stream publishes nothing more about its Raft group.
    bool has_ended = false;
    /// Replicas that missed the deletion may continue with another log, by an operator's order or
    /// because a disk reverted.
    bool goes_on = false;

    [[nodiscard]] const InfoLog& log_of(std::uint32_t node) const { return replicas[node - 1].log; }
    /// The last entry that the leaders of the terms before this one committed; 0: none.
    [[nodiscard]] LogIndex committed_before(Term term) const;
    /// Whether the entry is committed, and no legal loss allows the leader of this term to lack it.
    [[nodiscard]] bool is_owed(LogIndex index, Term leader = LossLedger::any_term) const {
        return committed.at(index) != nullptr && !may_lack(committed, index, leader);
    }
    /// Tells of a voter whether it stores that entry of `log`, or did until a legal loss.
    [[nodiscard]] auto stores(const InfoLog& log, LogIndex index) const {
        return [this, index, chain = log[index].chain,
                exists = log.at(index) != nullptr](const broker::Member& voter) {
            return exists && losses_->was_stored_by(voter, id, index, chain);
        };
    }
    [[nodiscard]] bool has_lost_entries() const { return lineage != Term{}; }
    /// -1 is the epoch of a broker that does not serve the partition.
    [[nodiscard]] bool is_superseded(std::int64_t epoch) const {
        return std::cmp_less(epoch, lineage.value());
    }
    /// Returns the promise, or an empty one if a legal loss has superseded it.
    [[nodiscard]] Told kept(Told told) const { return is_superseded(told.epoch) ? Told{} : told; }
    /// Where the records begin for a replica with this log start, by the committed log up to
    /// `last`. After a legal loss, its snapshot may keep a start that no entry sets any more.
    [[nodiscard]] std::int64_t log_start_at(LogIndex last, std::int64_t own_start) const {
        return std::max(committed[last].log_start, has_lost_entries() ? own_start : 0);
    }
    /// The log that a snapshot stands for: the committed one, unless only an abandoned one fits.
    [[nodiscard]] const InfoLog& history_of(LogIndex last, Term term) const;
    /// That history up to `last`, for DiskTruth.
    [[nodiscard]] FoldedLog links_of(LogIndex last, Term term);

    // These functions apply a replica's reports.

    /// Returns the last committed entry that the new leader must hold; 0: none.
    LogIndex elect(std::uint32_t node, Term term);
    /// Returns whether the node has made the entry as a leader.
    bool append(std::uint32_t node, const broker::raft::Entry& entry, const Link* on_disk);
    /// term: the node's, which is that of the leader that demands it.
    void truncate(std::uint32_t node, LogIndex first, Term term);
    /// The node gives up its log for a leader's snapshot.
    void discard(std::uint32_t node, const broker::raft::Snapshot& snapshot, Term term);
    void begin_behind(std::uint32_t node, const broker::raft::Snapshot& snapshot);
    enum class Report : std::uint8_t { current, superseded, replaces };
    /// Says which history a commit belongs to. If that replaces the committed log, cuts the latter
    /// to the common entries. commit_next() must then add each new entry, and commit() conclude.
    Report reconcile(std::uint32_t node, LogIndex commit, Term term, bool leads);
    void commit_next(std::uint32_t node);
    /// Returns whether this is the first commit of a leader.
    bool commit(std::uint32_t node, LogIndex commit, std::optional<Term> as_leader_of);
    /// Whether the deletion that the node applies behind this entry is of the committed log.
    [[nodiscard]] bool applies_committed(std::uint32_t node, LogIndex index) const;
    void move_log_start(std::uint32_t node, LogIndex index, std::int64_t start);
    /// The node's process has ended.
    void forget(std::uint32_t node);
    void let_go_on() { goes_on = has_ended; }

    // These functions record a leader's answers to clients, with its epoch.

    /// Returns the offset behind the batch; nothing if the committed log lacks it.
    std::optional<std::int64_t> acknowledge(Told batch, std::uint32_t batch_crc);
    void show_watermark(Told watermark);
    void show_log_start(Told start);

    void spill(SpillFile& file) const;

private:
    [[nodiscard]] bool may_lack(const InfoLog& log, LogIndex index, Term leader) const;
    void note_truncated(ReplicaModel& replica, LogIndex first);
    void maybe_abandon(const InfoLog& log, LogIndex last);

    LossLedger* losses_;
    LeaderLineage leaders_;
    std::map<Term, LogIndex> last_by_term_;    // that the leader of each term has committed
    std::vector<InfoLog> abandoned_;           // superseded histories, of which snapshots remain
    FoldedLog links_ = FoldedLog::original();  // of `committed`, as far as DiskTruth has asked
};

}  // namespace brokersim
