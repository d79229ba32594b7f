// LossLedger: what faults did to the disks that no broker can be blamed for: which entries may
// legally be missing, and which disks excuse a broker that stops or votes for a shorter log.
//
// DiskTruth reports every entry that counted as stored and vanished. This class decides what the
// loss excuses. There are two excuses:
//   copy    The lost copy still counts where a rule asks on how many disks an entry is stored (R7,
//           R12, R16, R17, B9): the node held the entry when it acknowledged it.
//   leader  A leader may lack the entry, so the cluster may lose it (R4, R13, R17, B2), and the
//           committed log is cut to what that leader holds. Later leaders may inherit that
//           excuse (model/leader_lineage.h).
//
//   reason                  excuses       until
//   not_synced              copy, leader  the end of the run for the copy. For leaders until the
//                                         node holds the entry again; a leader of a term that began
//                                         before then stays excused.
//   beyond_budget           copy, leader  the same
//   forced_reconfiguration  copy, leader  the same; or until the order is refused (take_back())
//   overwritten             copy, leader  the same as not_synced
//   within_budget           copy          the end of the run, for the disk that held the entry
//   under_repair            copy          the node votes again. If its disk is replaced before
//                                         that, within_budget takes over.
// Any other missing entry is a violation. An entry is named by its index and its chain, the hash of
// the log up to it, so an excuse never covers another entry at the same index. It belongs to a
// voter with its disk: a node with a new disk identity is another voter and inherits no
// `within_budget`.
//
// Of a whole disk:
//   lost synced data        the broker may stop or refuse to start, until it has served everything
//                           that it recovered
//   reverted silently       the disk counts as damaged in the budget, until it stores all committed
//                           entries again that it had held
//   forgot its votes        no other voter may forget its votes in this run
//   exceeded the budget     loss and standstill of everything on the disk are excused
// Which partitions may stand still follows from this: standstill.h. The judge, who sees
// only the clients' history, learns of legal losses from Setting::declare_loss().
#pragma once

#include "broker_core/base/ids.h"
#include "broker_core/base/time.h"
#include "broker_core/base/tuning.h"
#include "sim/oracle/disk_truth.h"
#include "sim/oracle/lost_entries.h"
#include "sim/rules/violation.h"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace brokersim {

/// Why an entry that a node had stored may be missing there. The table above says what each reason
/// excuses, and for how long.
enum class LossReason : std::uint8_t {
    /// The durability mode counts an entry as stored before it is synced, and a power loss, a
    /// failed sync or damage took it.
    not_synced,
    /// The disk lost it by damage beyond the fault budget, which the scenario allows.
    beyond_budget,
    /// An operator ordered the remaining replicas to continue without the others, and damage had
    /// taken the entry from this one, or from another before this one had it.
    forced_reconfiguration,
    /// A leader that legally lacks it has replaced it.
    overwritten,
    /// The disk lost it by damage within the fault budget: enough other copies remain.
    within_budget,
    /// The node found the damage itself, and grants no vote until its log is repaired.
    under_repair,
};

/// Nodes are numbered from 1.
class LossLedger final : public LossWatcher {
public:
    /// Registers with `truth`, which must outlive it.
    LossLedger(std::uint32_t nodes, std::uint32_t partitions, broker::Durability durability,
               DiskTruth& truth);

    /// Why this entry may be missing from the disk that makes this node this voter; nothing: it may
    /// not.
    [[nodiscard]] std::optional<LossReason> reason(const broker::Member& voter,
                                                   PartitionId partition, LogIndex index,
                                                   std::uint64_t chain) const;
    /// Whether the voter stores the entry, or lost it for a legal reason.
    [[nodiscard]] bool was_stored_by(const broker::Member& voter, PartitionId partition,
                                     LogIndex index, std::uint64_t chain) const {
        std::uint32_t const node = voter.id.value();
        bool const stores = truth_.disk_of(node) == voter.disk &&
                            truth_.stored_log(node, partition).holds(index, chain);
        return stores ||
               (replica(node, partition).lost_any() && reason(voter, partition, index, chain));
    }
    /// Later than every term: asks for an excuse that holds now.
    static constexpr Term any_term{UINT64_MAX};
    /// Whether a leader of this term may lack the entry, because some node lost it for a reason
    /// that excuses leaders.
    [[nodiscard]] bool may_lack(PartitionId partition, LogIndex index, std::uint64_t chain,
                                Term leader) const;
    /// Whether any node lost an entry of the partition for a reason that excuses leaders.
    [[nodiscard]] bool lost_any(PartitionId partition) const;
    /// How many stored entries the node's last power loss, or a failed sync since, took for a
    /// reason that excuses leaders.
    [[nodiscard]] std::uint64_t lost_last(std::uint32_t node, PartitionId partition) const {
        return replica(node, partition).lost_last;
    }

    /// Whether a recovery has cut damaged entries that are `not_synced`, since the last call.
    bool take_unsynced_cut(std::uint32_t node, PartitionId partition) {
        return std::exchange(replica(node, partition).has_cut_unsynced, false);
    }

    /// The node's stored entries from `first` on are `overwritten`, once its disk drops them.
    void overwrite(std::uint32_t node, PartitionId partition, LogIndex first);
    /// The node's disk has damage beyond the budget: what the node gives up when it finds the
    /// damage is `beyond_budget`, until recovered().
    void expect_damage(std::uint32_t node) { nodes_[node - 1].expects_damage = true; }
    /// The node has served everything that it recovered from its disk.
    void recovered(std::uint32_t node) {
        nodes_[node - 1].expects_damage = false;
        nodes_[node - 1].disk.lost_synced_data = false;
    }

    // Whole disks
    struct DiskExcuse {
        /// A power loss took what a sync had reported durable, or an older image replaced it.
        bool lost_synced_data = false;
        /// What the disk loses until the node's next start is `beyond_budget`, also if it is
        /// replaced.
        bool while_down = false;
        bool next_power_loss = false;  // what that takes is `beyond_budget`
    };
    [[nodiscard]] DiskExcuse& disk(std::uint32_t node) { return nodes_[node - 1].disk; }
    [[nodiscard]] const DiskExcuse& disk(std::uint32_t node) const { return nodes_[node - 1].disk; }
    /// The disk is about to revert silently. committed: the last committed entry of each partition.
    void note_reverting(std::uint32_t node, const std::vector<LogIndex>& committed);
    /// Whether the disk stores all committed entries again that it held before it last reverted.
    [[nodiscard]] bool has_caught_up(std::uint32_t node) const;
    /// An empty disk took over the identity of this node's disk.
    void note_forgotten_votes() { votes_forgotten_ = true; }
    [[nodiscard]] bool votes_forgotten() const { return votes_forgotten_; }
    /// silently: the disk does not know what it lacks.
    void note_excess(BudgetExcess excess, bool silently);
    [[nodiscard]] const std::vector<BudgetExcess>& excesses() const { return excesses_; }
    /// Some disk silently lacks more than the budget allows.
    [[nodiscard]] bool silently_exceeded() const { return silently_exceeded_; }

    struct Excuse {
        LossReason reason;
        Term restored_in;  // the node's term when it held the entry again; any_term: not yet
    };
    using EntryKey = std::pair<LogIndex, std::uint64_t>;  // index and chain
    using Excuses = std::map<EntryKey, Excuse>;
    /// An operator orders this node to continue with the remaining replicas: what it lacks `under
    /// repair` is lost by `forced_reconfiguration`. So is each committed entry in `lacked` that
    /// damage took from any node. Returns the excuses before, for take_back().
    Excuses declare_gone(std::uint32_t node, PartitionId partition,
                         const std::vector<EntryKey>& lacked = {});
    /// The order was refused.
    void take_back(std::uint32_t node, PartitionId partition, Excuses before);

    // LossWatcher
    void reverting(std::uint32_t node, Setback cause) override;
    void reverted(std::uint32_t node, PartitionId partition, const FoldedLog& before) override;
    void gave_up(std::uint32_t node, PartitionId partition, const FoldedLog& before,
                 bool under_repair) override;
    void log_advanced(std::uint32_t node, PartitionId partition) override;
    void state_stored(std::uint32_t node, PartitionId partition) override;
    void replacing(std::uint32_t node) override;

private:
    struct Replica {
        Excuses excuses;  // of the reasons that excuse leaders
        std::map<broker::DiskUuid, LostEntries> within_budget;
        std::set<EntryKey> under_repair;
        std::set<EntryKey> overwritten;  // and still stored
        std::uint64_t lost_last = 0;
        bool has_cut_unsynced = false;

        [[nodiscard]] bool lost_any() const {
            return !excuses.empty() || !within_budget.empty() || !under_repair.empty() ||
                   !overwritten.empty();
        }
    };
    struct Node {
        std::vector<Replica> replicas;  // by partition
        bool expects_damage = false;
        DiskExcuse disk;
        /// By partition: the last committed entry that it stored before it reverted.
        std::vector<EntryKey> reverted_from;
        std::optional<LossReason> losing;  // by the setback under way, where that excuses leaders
    };

    [[nodiscard]] const Replica& replica(std::uint32_t node, PartitionId partition) const {
        return nodes_[node - 1].replicas[partition.value()];
    }
    [[nodiscard]] Replica& replica(std::uint32_t node, PartitionId partition) {
        return nodes_[node - 1].replicas[partition.value()];
    }

    const DiskTruth& truth_;
    bool counts_synced_;  // only what is synced counts as stored
    std::vector<Node> nodes_;
    bool votes_forgotten_ = false;
    std::vector<BudgetExcess> excesses_;
    bool silently_exceeded_ = false;
};

}  // namespace brokersim
