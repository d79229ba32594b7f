// What a commit must be: the same on every node, stored on a quorum, of the leader's own term, and
// permanent.
#include "sim/oracle/invariants/commit_rules.h"

#include "sim/oracle/invariants/quorum.h"

#include <fmt/core.h>

#include <algorithm>

namespace brokersim {
namespace {

/// The first entry of `other`, up to `end`, that `log` lacks; 0: none.
LogIndex first_lacked(const InfoLog& log, const InfoLog& other, LogIndex end) {
    auto const agrees = [&](LogIndex index) {
        const EntryInfo* const own = log.at(index);
        return own != nullptr && own->chain == other.at(index)->chain;
    };
    if (end == LogIndex{} || agrees(end)) {
        return LogIndex{};
    }
    // Chains are cumulative, so agreement ends at one place.
    LogIndex low{0};
    while (low.next() < end) {
        LogIndex const middle{(low.value() + end.value()) / 2};
        (agrees(middle) ? low : end) = middle;
    }
    return end;
}

/// The first term above `own` in the committed log from `first` on, else its last term. A later
/// leader may have committed entries of a term below `own`.
Term rival_term(const InfoLog& committed, LogIndex first, Term own) {
    Term const last = committed.at(committed.last_index())->term;
    if (last <= own) {
        return last;
    }
    while (committed.at(first)->term <= own) {
        ++first;
    }
    return committed.at(first)->term;
}

}  // namespace

CommitRules::CommitRules(const Evidence& evidence, const ElectionRules& elections,
                         EntryRules& entries)
    : Checker{evidence},
      ledger_{evidence.losses},
      elections_{elections},
      entries_{entries},
      members_{topics_} {
    partitions_.resize(topics_.partitions().size());
    commits_.resize(std::size_t{topics_.brokers()} * partitions_.size());
}

std::pair<Term, LogIndex> CommitRules::last_committed(PartitionId partition, Term before) const {
    const std::map<Term, LogIndex>& by_term = partitions_[partition.value()].last_by_term;
    auto const later = by_term.lower_bound(before);
    if (later == by_term.begin()) {
        return {};
    }
    return *std::prev(later);
}

bool CommitRules::may_lack(PartitionId partition, LogIndex index, const EntryInfo& entry,
                           Term leader) const {
    return losses_.may_lack(partition, index, entry.chain, leader) ||
           partitions_[partition.value()].leaders.excuses(losses_, partition, index, entry.term,
                                                          leader);
}

void CommitRules::on_leader(std::uint32_t node, PartitionId partition, Term term) {
    partitions_[partition.value()].leaders.on_elected(term, logs_.memory(node, partition),
                                                      losses_.lost_any(partition));
    // Only entries of earlier terms count: a node may win an older term late. No node follows it,
    // and it cannot know what later leaders committed.
    std::pair<Term, LogIndex> const committed = last_committed(partition, term);
    LogIndex const last = committed.second;
    if (last == LogIndex{}) {
        return;
    }
    const EntryInfo* const truth = logs_.committed(partition).at(last);
    const EntryInfo* const own = logs_.memory(node, partition).at(last);
    violations_.checked(Rule::r4);
    bool const complete = truth == nullptr || (own != nullptr && own->chain == truth->chain);
    if (!complete && !may_lack(partition, last, *truth, term)) {
        violations_.about(partition, last).add("R4", node, [&] {
            return fmt::format(
                "n{} leads term {} of {} without entry {} of term {}, committed in term {}", node,
                term.value(), topics_.label(partition), last.value(), truth->term.value(),
                committed.first.value());
        });
    }
    if (!complete) {
        const InfoLog& all = logs_.committed(partition);
        LogIndex const first = first_lacked(logs_.memory(node, partition), all, last);
        if (!may_lack(partition, first, *all.at(first), term)) {
            partitions_[partition.value()].leaders.on_unexcused(term);
        }
    }
}

bool CommitRules::on_truncated(std::uint32_t node, const broker::Fact& fact) {
    PartitionId const partition = fact.partition;
    LogIndex& commit = commit_of(node, partition);
    // In the step in which a leader steps down it may truncate too: then the term has moved on.
    if (elections_.leads_in(node, partition) == fact.term) {
        violations_.add("R2", node, [&] {
            return fmt::format("leader of {} in term {} truncated its log at index {}",
                               topics_.label(partition), fact.term.value(), fact.index.value());
        });
    }
    const EntryInfo* const own = logs_.memory(node, partition).at(fact.index);
    const EntryInfo* const truth = logs_.committed(partition).at(fact.index);
    violations_.checked(Rule::r2);
    violations_.checked(Rule::r13);
    bool const same = own != nullptr && truth != nullptr && own->chain == truth->chain;
    bool const cuts_committed =
        same &&
        (fact.index <= commit || fact.index <= last_committed(partition, fact.term.next()).second);
    bool const legal = own != nullptr && may_lack(partition, fact.index, *own, fact.term);
    bool const was_applied = fact.index <= commit;
    if (legal) {
        commit = std::min(commit, fact.index.previous());
        ledger_.overwrite(node, partition, fact.index);
    }
    if (cuts_committed && !legal) {
        violations_.about(partition, fact.index).add("R13", node, [&] {
            return fmt::format("n{} truncated committed entry {} of {}", node, fact.index.value(),
                               topics_.label(partition));
        });
    }
    logs_.remember_cut(node, partition, fact.index);
    logs_.memory(node, partition).truncate(fact.index);
    check_copies(node, partition);
    return was_applied;
}

bool CommitRules::on_installed(std::uint32_t node, const broker::Replica& current) {
    // Entries that a power loss took from other nodes are replaced along with this node's log,
    // though it had committed them.
    PartitionId const partition = current.partition();
    LogIndex& commit = commit_of(node, partition);
    LogIndex const start = current.raft().log().start();
    LogIndex const last = std::min(commit, start);
    const EntryInfo* const own = logs_.memory(node, partition).at(last);
    bool const legal = own != nullptr && may_lack(partition, last, *own, current.raft().term());
    if (legal) {
        commit = LogIndex{};
    }
    const InfoLog& memory = logs_.memory(node, partition);
    LogIndex const first =
        first_lacked(logs_.history_of(partition, start, current.raft().log().term_at(start)),
                     memory, memory.last_index());
    if (first != LogIndex{}) {
        logs_.remember_cut(node, partition, first);
        if (losses_.lost_any(partition) &&
            may_lack(partition, first, *memory.at(first), current.raft().term())) {
            ledger_.overwrite(node, partition, first);
        }
    }
    if (start <= commit) {
        violations_.add("R22", node, [&] {
            return fmt::format("n{} took a snapshot of {} at index {}, and had committed {}", node,
                               topics_.label(partition), start.value(), commit.value());
        });
    }
    return legal;
}

void CommitRules::begin_behind(std::uint32_t node, PartitionId partition,
                               const broker::raft::Snapshot& snapshot) {
    logs_.memory(node, partition)
        .begin_with(logs_.history_of(partition, snapshot.index, snapshot.term), snapshot.index);
    LogIndex& commit = commit_of(node, partition);
    commit = std::max(commit, snapshot.index);
}

void CommitRules::maybe_abandon(PartitionId partition, const InfoLog& log, LogIndex last) {
    if (losses_.silently_exceeded() && last != LogIndex{}) {
        logs_.abandon(partition, log, last);
    }
}

void CommitRules::on_deleted(std::uint32_t node, PartitionId partition) {
    violations_.checked(Rule::r17);
    if (!logs_.has_ended(partition) && !logs_.committed(partition).ends()) {
        violations_.add("R17.deleted", node, [&] {
            return fmt::format("n{} deleted its replica of {}, and no committed entry ends it",
                               node, topics_.label(partition));
        });
        return;
    }
    logs_.end(partition);
}

void CommitRules::on_down(std::uint32_t node, PartitionId partition) {
    commit_of(node, partition) = LogIndex{};
    check_copies(node, partition);
}

void CommitRules::commit_first(std::uint32_t node, PartitionId partition, LogIndex index) {
    logs_.committed(partition).push_from(logs_.memory(node, partition), index);
    SharedLog<Source>& sources = partitions_[partition.value()].committed_by;
    sources.truncate(index.value() - 1);  // after a legal loss
    sources.push_back(Source{node, violations_.event()});
}

void CommitRules::spill(SpillFile& file) const {
    for (const Partition& partition : partitions_) {
        partition.committed_by.spill(file);
    }
}

LogIndex CommitRules::on_committed(std::uint32_t node, const broker::Replica& current,
                                   LogIndex commit, LogIndex end_before) {
    PartitionId const partition = current.partition();
    LogIndex& known = commit_of(node, partition);
    const InfoLog& memory = logs_.memory(node, partition);
    violations_.checked(Rule::r9);
    if (commit < known) {
        violations_.add("R9.commit", node, [&] {
            return fmt::format("n{}: commit index of {} fell from {} to {}", node,
                               topics_.label(partition), known.value(), commit.value());
        });
    }
    if (commit > memory.last_index()) {
        violations_.add("R15", node, [&] {
            return fmt::format("n{} committed {} of {} beyond its log end {}", node, commit.value(),
                               topics_.label(partition), memory.last_index().value());
        });
        return {};
    }
    Term const term = current.raft().term();
    LogIndex const diverged = legal_divergence(node, partition, commit, term);
    Term const valid =
        diverged == LogIndex{} ? Term{} : rival_term(logs_.committed(partition), diverged, term);
    bool const decides =
        current.raft().is_leader() && memory.at(commit)->term == term && term > valid;
    bool const replaces = diverged != LogIndex{} && decides;
    if (replaces) {
        replace_committed(node, partition, diverged, commit, term);
    } else if (term < valid) {
        logs_.lineage(partition) = std::max(logs_.lineage(partition), valid);
    }
    // The node reports a history that is over, or one that its leader has yet to make the valid
    // one.
    if (term < logs_.lineage(partition) || (diverged != LogIndex{} && !decides)) {
        maybe_abandon(partition, memory, commit);
        known = std::max(known, commit);
        return {};
    }
    check_same(node, partition, commit);
    known = std::max(known, commit);
    if (current.raft().is_leader()) {
        LogIndex& in_term = partitions_[partition.value()].last_by_term[term];
        if (in_term == LogIndex{}) {
            check_acknowledged(node, partition, term);
            partitions_[partition.value()].leaders.on_first_commit(term, memory);
        }
        in_term = std::max(in_term, commit);
        check_quorum(node, current, commit, end_before);
    }
    return replaces ? diverged : LogIndex{};
}

inline void CommitRules::check_same(std::uint32_t node, PartitionId partition, LogIndex commit) {
    const InfoLog& memory = logs_.memory(node, partition);
    for (LogIndex index = commit_of(node, partition).next(); index <= commit; ++index) {
        const EntryInfo* const truth = logs_.committed(partition).at(index);
        if (truth == nullptr) {
            commit_first(node, partition, index);
            entries_.on_committed(node, partition, index);
            continue;
        }
        const EntryInfo& own = *memory.at(index);
        violations_.checked(Rule::r6);
        if (truth->chain != own.chain) {
            violations_.about(partition, index).add("R6", node, [&] {
                const Source& first =
                    partitions_[partition.value()].committed_by[index.value() - 1];
                return fmt::format(
                    "n{} reports (index {}, term {}) of {} as committed; n{}, at event {}, had "
                    "reported one of term {}",
                    node, index.value(), own.term.value(), topics_.label(partition), first.node,
                    first.event, truth->term.value());
            });
        }
    }
}

void CommitRules::check_quorum(std::uint32_t node, const broker::Replica& current, LogIndex commit,
                               LogIndex end_before) {
    PartitionId const partition = current.partition();
    const InfoLog& memory = logs_.memory(node, partition);
    const EntryInfo& own = *memory.at(commit);
    violations_.checked(Rule::r7);
    violations_.checked(Rule::r8);
    auto const stored_on = [&](const broker::Member& voter) {
        return losses_.was_stored_by(voter, partition, commit, own.chain);
    };
    // A leader counts by the last configuration in its log, committed or not (Raft paper, 6). The
    // count may have allowed it to append the next configuration in the same step.
    bool decided = has_quorum(members_.at(partition, memory, memory.last_index()), stored_on);
    for (LogIndex end = std::max(end_before, commit); !decided && end < memory.last_index();
         ++end) {
        decided = has_quorum(members_.at(partition, memory, end), stored_on);
    }
    if (!decided) {
        violations_.about(partition, commit).add("R7", node, [&] {
            const std::vector<broker::Member>& voters =
                members_.at(partition, memory, memory.last_index()).voters;
            return fmt::format(
                "n{} committed index {} of {} in term {}; stored on {} of {} voters", node,
                commit.value(), topics_.label(partition), current.raft().term().value(),
                std::count_if(voters.begin(), voters.end(), stored_on), voters.size());
        });
    }
    if (own.term != current.raft().term()) {
        violations_.about(partition, commit).add("R8", node, [&] {
            return fmt::format("n{} committed index {} of {}, of term {}, by counting in term {}",
                               node, commit.value(), topics_.label(partition), own.term.value(),
                               current.raft().term().value());
        });
    }
}

void CommitRules::check_acknowledged(std::uint32_t node, PartitionId partition, Term term) {
    LogIndex const last = logs_.acknowledged(partition);
    const EntryInfo* const truth = logs_.committed(partition).at(last);
    const EntryInfo* const own = logs_.memory(node, partition).at(last);
    violations_.checked(Rule::b2);
    // Only entries of earlier terms: a node that wins an older term late cannot know of later ones.
    bool const owed = truth != nullptr && truth->term < term;
    bool const holds = owed && own != nullptr && own->chain == truth->chain;
    if (owed && !holds && !may_lack(partition, last, *truth, term)) {
        violations_.add("B2", node, [&] {
            return fmt::format(
                "n{} begins to commit in term {} of {} without entry {}, which was acknowledged "
                "(acks=all)",
                node, term.value(), topics_.label(partition), last.value());
        });
    }
}

void CommitRules::check_copies(std::uint32_t node, PartitionId partition) {
    const InfoLog& committed = logs_.committed(partition);
    LogIndex const last = committed.last_index();
    const EntryInfo* const entry = committed.at(last);
    if (entry == nullptr || logs_.has_ended(partition)) {
        return;
    }
    const broker::raft::Configuration& members = members_.at(partition, committed, last);
    // Chains are cumulative: a node that lacks an earlier entry lacks this one.
    auto const stored_on = [&](const broker::Member& voter) {
        return losses_.was_stored_by(voter, partition, last, entry->chain);
    };
    violations_.checked(Rule::r17);
    if (meets_every_quorum(members, stored_on) ||
        may_lack(partition, last, *entry, LossLedger::any_term)) {
        return;
    }
    violations_.about(partition, last).add("R17", node, [&] {
        return fmt::format(
            "committed index {} of {} is stored on {} of {} voters, after what just happened to "
            "n{}",
            last.value(), topics_.label(partition),
            std::count_if(members.voters.begin(), members.voters.end(), stored_on),
            members.voters.size(), node);
    });
}

inline LogIndex CommitRules::legal_divergence(std::uint32_t node, PartitionId partition,
                                              LogIndex commit, Term term) const {
    const InfoLog& committed = logs_.committed(partition);
    const InfoLog& memory = logs_.memory(node, partition);
    LogIndex const high = first_lacked(memory, committed, std::min(committed.last_index(), commit));
    if (high == LogIndex{}) {
        return LogIndex{};
    }
    // The history that is over is that of the committed log, or that of a leader which resumes
    // after its successors had committed without what it counts. Its entry must be a legal loss.
    Term const rival = rival_term(committed, high, term);
    bool const late = term < rival;
    const EntryInfo& over = late ? *memory.at(high) : *committed.at(high);
    Term const by = late ? rival : term;
    return may_lack(partition, high, over, by) ? high : LogIndex{};
}

void CommitRules::replace_committed(std::uint32_t node, PartitionId partition, LogIndex first,
                                    LogIndex commit, Term term) {
    maybe_abandon(partition, logs_.committed(partition), logs_.committed(partition).last_index());
    logs_.cut_committed(partition, first);
    for (LogIndex index = first; index <= commit; ++index) {
        commit_first(node, partition, index);
    }
    entries_.on_replaced(node, partition, commit);
    partitions_[partition.value()].last_by_term.clear();
    logs_.lineage(partition) = term;
}

}  // namespace brokersim
