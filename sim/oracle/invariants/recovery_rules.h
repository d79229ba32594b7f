// RecoveryRules: what a node recovers from its disk, and what it leaves there. Checks R24, B15 and
// B16.
#pragma once

#include "sim/oracle/disk/owed_log.h"
#include "sim/oracle/invariants/checker.h"
#include "sim/oracle/invariants/election_rules.h"

namespace brokersim {

class RecoveryRules : Checker {
public:
    using Checker::Checker;

    void on(const ProcessStarting& e) {
        for (const PartitionModel& partition : model_.partitions) {
            const FoldedLog& written = disks_.written_log(e.node, partition.id);
            Found& found = found_.at(e.node, partition.id);
            // The process before this one may have ended before it served, and so may have removed
            // what was damaged, and repaired nothing.
            if (!found.awaited || found.setbacks != disks_.setbacks(e.node)) {
                End const whole = end_at(written, written.last_index());
                found = {.whole = whole,
                         .unless_reported = whole,
                         .owed = whole,
                         .state = disks_.hard_state(e.node, partition.id),
                         .setbacks = disks_.setbacks(e.node),
                         .damaged = found.awaited && found.damaged,
                         .awaited = true};
            }
            // A power loss has taken synced entries that the base still stands for.
            if (disks_.contradicts_base(e.node, partition.id)) {
                found.damaged = true;
                found.owed = End{};
            } else if (e.damage) {
                const ReplicaFiles& files = disks_.files(e.node, partition.id);
                found.damaged = true;
                found.owed = end_at(written, owed_end(files, written.last_index(), e.damage));
                // Damage may silently take only what the node has never counted as synced, unless a
                // lying sync has lost the record of that.
                LogIndex const counted = model_.losses.disk(e.node).lost_synced_data
                                             ? LogIndex{}
                                             : counted_.at(e.node, partition.id);
                LogIndex const due =
                    std::max(counted, owed_end(files, written.last_index(), e.misread));
                if (due < found.unless_reported.index) {
                    found.unless_reported = end_at(written, due);
                }
            }
        }
    }

    /// A leader's snapshot has only entries that were committed without this node, so it vouches
    /// for nothing.
    void on(const ReplicaStepped& e) {
        LogIndex const synced = e.replica.wal().progress().flushed();
        counted_[e] = synced == installed_[e] ? LogIndex{} : synced;
        served_in_[e] = e.raft().term();
    }
    void on(const Installing& e) { installed_[e] = e.raft().log().start(); }

    /// The disk alone cannot tell: a recovery that cuts too much writes down that the log ends
    /// there.
    void on(const Recovered& e) {
        RuleId const rule = e.damage_met ? RuleId{"B16"} : RuleId{"R24"};
        Found& found = found_[e];
        found.awaited = false;
        HardState const now = e.raft().ballot().hard_state();
        bool const has_new_floor = now.floor != Term{} && now.floor >= found.state.term;
        // The floor of an earlier start still reports the damage if no process has served since.
        bool const reports = has_new_floor || (now.floor != Term{} && now.floor >= served_in_[e]);
        End const due = found.damaged && reports ? found.owed : found.unless_reported;
        bool const has_log =
            due.index <= e.log().last_index() && e.log()[due.index].chain == due.chain;
        require(
            rule, has_log && ElectionRules::continues(found.state, now), e.node,
            "recovered {} with a log to {} in term {} (vote {}); when it started its disk had a "
            "log to {}, undamaged to {}, term {}, vote {}",
            e.model.name, e.log().last_index(), now.term, now.vote, found.whole.index,
            found.owed.index, found.state.term, found.state.vote);
        require("R24.damage", !has_new_floor || found.damaged, e.node,
                "reports its log of {} as damaged, and its disk is intact", e.model.name);
        check_durable(rule, e.node, e.model, "recovered");
    }

    void on(const StoppedGracefully& e) {
        for (const PartitionModel& partition : model_.partitions) {
            if (partition.log_of(e.node).last_index() != LogIndex{} && !partition.has_ended) {
                check_durable("B15", e.node, partition, "stopped gracefully, leaving");
            }
        }
    }

    /// The disk must still hold the committed entries that were durable before.
    void on(const HonestPowerLoss& e) {
        for (const PartitionModel& partition : model_.partitions) {
            const FoldedLog& durable = disks_.durable_log(e.node, partition.id);
            End& synced = synced_[partition.id.value()];
            if (!e.is_over) {
                synced = end_at(durable, last_committed_in(durable, partition));
            } else if (synced.index != LogIndex{}) {
                require(
                    "R24.synced", durable.holds(synced.index, synced.chain),
                    {e.node, partition.id, synced.index},
                    "had synced the committed entry {} of {}; after a power loss its log ends at "
                    "{}, although its disk lost nothing that was synced",
                    synced.index, partition.name, durable.last_index());
            }
        }
    }

private:
    struct End {
        LogIndex index;
        std::uint64_t chain = 0;
    };
    /// A disk at the first start since its node last served, and the damage that any start met.
    struct Found {
        End whole;
        End unless_reported;  // a recovery must find this, or report damage
        End owed;             // it must find this in spite of damage
        HardState state;
        std::uint64_t setbacks = 0;  // of the disk until then
        bool damaged = false;        // some of it may read as something else
        bool awaited = false;        // the node does not serve yet
    };

    static End end_at(const FoldedLog& log, LogIndex index) {
        return {index, log.at(index) == nullptr ? 0 : log.at(index)->chain};
    }

    /// 0 if the node may be removing committed entries, legally.
    [[nodiscard]] LogIndex last_committed_in(const FoldedLog& log,
                                             const PartitionModel& partition) const {
        LogIndex const end = std::min(partition.committed.last_index(), log.last_index());
        LogIndex const other = first_disagreement(end, [&](LogIndex index) {
            return log.holds(index, partition.committed[index].chain);
        });
        return partition.has_ended || model_.losses.lost_any(partition.id) ? LogIndex{}
               : other == LogIndex{}                                       ? end
                                                                           : other.previous();
    }

    void check_durable(RuleId rule, std::uint32_t node, const PartitionModel& partition,
                       const char* when) {
        const InfoLog& log = partition.log_of(node);
        const FoldedLog& durable = disks_.durable_log(node, partition.id);
        require(rule,
                durable.last_index() == log.last_index() &&
                    end_at(durable, log.last_index()).chain == log.last().chain,
                node, "{} {} with a log to {}; durable on its disk is one to {}", when,
                partition.name, log.last_index(), durable.last_index());
    }

    PerReplica<Found> found_{topics_};
    PerReplica<LogIndex> installed_{topics_};
    PerReplica<LogIndex> counted_{topics_};  // as synced, by the last process that served
    PerReplica<Term> served_in_{topics_};    // the last term of that process
    std::vector<End> synced_{model_.partitions.size()};  // during a power loss
};

}  // namespace brokersim
