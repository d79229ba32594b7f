// CommitRules: what is committed, and whether it stays so. Checks R2, R4, R6, R7, R8, R13, R15,
// R17, B2 and, of the commit index, R9.
//
// A power loss may legally take stored entries (see loss_ledger.h), and a quorum without them may
// elect a leader that overwrites committed ones. When that leader commits in its own term, the
// committed log is cut to what it holds, provided that the first entry that goes may be lost. R6,
// R7, R9 and R13 continue from there. All checks are O(1) per entry or event.
#pragma once

#include "sim/oracle/invariants/checker.h"
#include "sim/oracle/invariants/election_rules.h"
#include "sim/oracle/invariants/entry_rules.h"
#include "sim/oracle/invariants/leader_lineage.h"
#include "sim/oracle/invariants/memberships.h"
#include "sim/oracle/shared_log.h"

#include <cstdint>
#include <map>
#include <utility>
#include <vector>

namespace brokersim {

class CommitRules : Checker {
public:
    /// The other rules must outlive these. entries: sees each entry that is new in the committed
    /// log.
    CommitRules(const Evidence& evidence, const ElectionRules& elections, EntryRules& entries);

    /// R4.
    void on_leader(std::uint32_t node, PartitionId partition, Term term);
    /// end_before: of the node's log, before this step. Returns the first entry of the committed
    /// log that was replaced, after a legal loss; 0: none was.
    LogIndex on_committed(std::uint32_t node, const broker::Replica& current, LogIndex commit,
                          LogIndex end_before);
    /// Returns whether the node had applied what it cuts.
    bool on_truncated(std::uint32_t node, const broker::Fact& fact);
    /// The node took a snapshot from a leader. Returns whether it replaces entries that the node
    /// had applied and that may legally be lost.
    bool on_installed(std::uint32_t node, const broker::Replica& current);
    /// The node's log begins behind this snapshot.
    void begin_behind(std::uint32_t node, PartitionId partition,
                      const broker::raft::Snapshot& snapshot);
    /// The node deleted its replica.
    void on_deleted(std::uint32_t node, PartitionId partition);
    /// The node's memory is gone, and of its disk there may be less.
    void on_down(std::uint32_t node, PartitionId partition);
    void spill(SpillFile& file) const;

private:
    /// Snapshots cover only entries that a quorum has synced, so only silent damage beyond the
    /// budget can leave one of an abandoned history. After other losses it violates R22.
    void maybe_abandon(PartitionId partition, const InfoLog& log, LogIndex last);

    /// The first report that an entry is committed.
    struct Source {
        std::uint32_t node = 0;
        std::uint64_t event = 0;

        friend bool operator==(const Source&, const Source&) = default;
    };
    struct Partition {
        SharedLog<Source> committed_by;         // R6, by index - 1
        std::map<Term, LogIndex> last_by_term;  // R4: that the term's leader committed
        LeaderLineage leaders;
    };

    LogIndex& commit_of(std::uint32_t node, PartitionId partition) {
        return commits_[(node - 1) * partitions_.size() + partition.value()];
    }
    /// The last entry that leaders of terms before this one committed, and in which term; 0: none.
    [[nodiscard]] std::pair<Term, LogIndex> last_committed(PartitionId partition,
                                                           Term before) const;
    /// Whether a legal loss excuses the leader of this term for lacking the entry.
    [[nodiscard]] bool may_lack(PartitionId partition, LogIndex index, const EntryInfo& entry,
                                Term leader) const;
    /// Adds entry `index` of the node's log to the committed log, as the first to report it.
    void commit_first(std::uint32_t node, PartitionId partition, LogIndex index);
    /// R6 of all entries that the node now calls committed.
    void check_same(std::uint32_t node, PartitionId partition, LogIndex commit);
    /// R7 and R8.
    void check_quorum(std::uint32_t node, const broker::Replica& current, LogIndex commit,
                      LogIndex end_before);
    /// B2, when a leader commits for the first time in its own term.
    void check_acknowledged(std::uint32_t node, PartitionId partition, Term term);
    /// R17. node: whose disk or log just changed.
    void check_copies(std::uint32_t node, PartitionId partition);
    /// The first index at which the committed entries of a node in `term` differ from the committed
    /// log, if a legal loss explains the difference; else 0.
    [[nodiscard]] LogIndex legal_divergence(std::uint32_t node, PartitionId partition,
                                            LogIndex commit, Term term) const;
    /// Replaces the committed log from `first` on by what this leader just committed in its own
    /// term.
    void replace_committed(std::uint32_t node, PartitionId partition, LogIndex first,
                           LogIndex commit, Term term);

    LossLedger& ledger_;  // losses_, to record legal truncations
    const ElectionRules& elections_;
    EntryRules& entries_;
    Memberships members_;
    std::vector<LogIndex> commits_;  // by replica: the commit index last seen in this incarnation
    std::vector<Partition> partitions_;
};

}  // namespace brokersim
