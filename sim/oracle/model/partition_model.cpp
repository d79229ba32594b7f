// Applies the reports of replicas, and the legal losses that they reveal.
#include "sim/oracle/model/partition_model.h"

namespace brokersim {

namespace {

Configuration founders(const broker::Topics& topics, PartitionId partition) {
    Configuration members;
    for (broker::BrokerId const replica : topics.partition(partition).replicas) {
        members.voters.push_back(topics.formed_with(replica));
    }
    return members;
}

/// The first term above `own` in the committed log from `first` on, else its last term. A later
/// leader may have committed entries of a term below `own`.
Term rival_term(const InfoLog& committed, LogIndex first, Term own) {
    return committed.last().term <= own
               ? committed.last().term
               : committed[std::max(first, committed.first_since(own.next()))].term;
}

}  // namespace

PartitionModel::PartitionModel(const broker::Topics& topics, PartitionId partition,
                               LossLedger& losses,
                               const broker::partition::ProducerStateOptions& options)
    : id{partition},
      name{topics.label(partition)},
      committed{founders(topics, partition), topics.topic_of(partition).first_offset.value()},
      producers{options},
      replicas(topics.brokers(), ReplicaModel{committed}),
      losses_{&losses} {}

LogIndex PartitionModel::committed_before(Term term) const {
    auto const later = last_by_term_.lower_bound(term);
    return later == last_by_term_.begin() ? LogIndex{} : std::prev(later)->second;
}

bool PartitionModel::may_lack(const InfoLog& log, LogIndex index, Term leader) const {
    const EntryInfo* const entry = log.at(index);
    return entry != nullptr && (losses_->may_lack(id, index, entry->chain, leader) ||
                                leaders_.excuses(*losses_, id, index, entry->term, leader));
}

const InfoLog& PartitionModel::history_of(LogIndex last, Term term) const {
    auto const found =
        std::ranges::find_if(abandoned_, [&](const InfoLog& log) { return log.holds(last, term); });
    return found == abandoned_.end() || committed.holds(last, term) ? committed : *found;
}

FoldedLog PartitionModel::links_of(LogIndex last, Term term) {
    const InfoLog& log = history_of(last, term);
    FoldedLog uncached;
    FoldedLog& links = &log == &committed ? links_ : uncached;
    while (links.last_index() < std::min(last, log.last_index())) {
        const EntryInfo& entry = log[links.last_index().next()];
        links.append(Link{entry.term, entry.chain});
    }
    FoldedLog prefix = links;
    prefix.truncate(last.next());
    return prefix;
}

/// Snapshots cover only entries that a quorum has synced. So only silent damage beyond the budget
/// can leave one of a superseded history; after other losses it violates R22.
void PartitionModel::maybe_abandon(const InfoLog& log, LogIndex last) {
    if (losses_->silently_exceeded() && last != LogIndex{}) {
        std::erase_if(abandoned_, [&](const InfoLog& prefix) {
            return prefix.last_index() <= last &&
                   log.holds(prefix.last_index(), prefix.last().term);
        });
        abandoned_.emplace_back(log).truncate(last.next());
    }
}

LogIndex PartitionModel::elect(std::uint32_t node, Term term) {
    replicas[node - 1].leads_in = term;
    ++elections;
    leaders_.on_elected(term, log_of(node), losses_->lost_any(id));
    // A node may win an older term late. It cannot know what later leaders committed.
    LogIndex const last = committed_before(term);
    if (committed.at(last) == nullptr) {
        return {};
    }
    LogIndex const owed = is_owed(last, term) ? last : LogIndex{};
    if (is_owed(log_of(node).first_difference(committed, last), term)) {
        leaders_.on_unexcused(term);
    }
    return owed;
}

bool PartitionModel::append(std::uint32_t node, const broker::raft::Entry& entry,
                            const Link* on_disk) {
    InfoLog& log = replicas[node - 1].log;
    log.append(entry, on_disk);
    bool const is_own = replicas[node - 1].leads_in == entry.term;
    if (is_own && log.changed_at() == log.last_index()) {
        for (const auto* const voters : {&log.members().voters, &log.members().outgoing}) {
            for (const broker::Member& voter : *voters) {
                named_voters[voter] = std::max(named_voters[voter], log.last_index());
            }
        }
    }
    return is_own;
}

void PartitionModel::note_truncated(ReplicaModel& replica, LogIndex first) {
    for (LogIndex index = first; index <= replica.log.last_index(); ++index) {
        replica.truncated.emplace(replica.log[index.previous()].end_offset,
                                  replica.log[index].batch_crc);
    }
}

void PartitionModel::truncate(std::uint32_t node, LogIndex first, Term term) {
    ReplicaModel& replica = replicas[node - 1];
    first = std::max(first, LogIndex{1});
    if (first <= replica.commit) {
        replica.start_moved_by = {};  // it applies its log again
    }
    if (may_lack(replica.log, first, term)) {
        replica.commit = std::min(replica.commit, first.previous());
        losses_->overwrite(node, id, first);
    }
    note_truncated(replica, first);
    replica.log.truncate(first);
}

void PartitionModel::discard(std::uint32_t node, const broker::raft::Snapshot& snapshot,
                             Term term) {
    ReplicaModel& replica = replicas[node - 1];
    if (may_lack(replica.log, std::min(replica.commit, snapshot.index), term)) {
        replica.commit = {};
        replica.start_moved_by = {};
    }
    LogIndex const first = replica.log.first_difference(history_of(snapshot.index, snapshot.term),
                                                        replica.log.last_index());
    if (first != LogIndex{}) {
        note_truncated(replica, first);
        if (losses_->lost_any(id) && may_lack(replica.log, first, term)) {
            losses_->overwrite(node, id, first);
        }
    }
}

void PartitionModel::begin_behind(std::uint32_t node, const broker::raft::Snapshot& snapshot) {
    ReplicaModel& replica = replicas[node - 1];
    replica.log = history_of(snapshot.index, snapshot.term);
    replica.log.truncate(snapshot.index.next());
    replica.commit = std::max(replica.commit, snapshot.index);
}

PartitionModel::Report PartitionModel::reconcile(std::uint32_t node, LogIndex commit, Term term,
                                                 bool leads) {
    const InfoLog& log = log_of(node);
    LogIndex const first =
        log.first_difference(committed, std::min(committed.last_index(), commit));
    // Either the committed log has lost that entry, or this node has: it is then a leader that
    // resumes after its successors have committed without it.
    Term const rival = first == LogIndex{} ? Term{} : rival_term(committed, first, term);
    bool const is_legal = first != LogIndex{} && (term < rival ? may_lack(log, first, rival)
                                                               : may_lack(committed, first, term));
    if (is_legal && leads && log[commit].term == term && term > rival) {
        maybe_abandon(committed, committed.last_index());
        committed.truncate(first);
        links_.truncate(first);
        producers.rewind(committed);
        log_starts.erase(log_starts.lower_bound(first), log_starts.end());
        promises.acknowledged_entry = std::min(promises.acknowledged_entry, first.previous());
        last_by_term_.clear();
        lineage = term;
        return Report::replaces;
    }
    if (is_legal && term < rival) {
        lineage = std::max(lineage, rival);
    }
    // With a legal difference, its leader may also have yet to make that history the valid one.
    if (is_legal || term < lineage) {
        maybe_abandon(log, commit);
        return Report::superseded;
    }
    return Report::current;
}

void PartitionModel::commit_next(std::uint32_t node) {
    committed.append_from(log_of(node));
    producers.commit(committed.last_index(), producer_numbers(committed, committed.last_index()));
}

bool PartitionModel::commit(std::uint32_t node, LogIndex commit, std::optional<Term> as_leader_of) {
    replicas[node - 1].commit = std::max(replicas[node - 1].commit, commit);
    if (!as_leader_of) {
        return false;
    }
    auto const [last, is_first] = last_by_term_.try_emplace(*as_leader_of, commit);
    last->second = std::max(last->second, commit);
    if (is_first) {
        leaders_.on_first_commit(*as_leader_of, log_of(node));
    }
    return is_first;
}

bool PartitionModel::applies_committed(std::uint32_t node, LogIndex index) const {
    const EntryInfo* const mover = log_of(node).at(index.next());
    return !has_lost_entries() || (mover != nullptr && committed.holds(index.next(), mover->term));
}

void PartitionModel::move_log_start(std::uint32_t node, LogIndex index, std::int64_t start) {
    replicas[node - 1].log_start = start;
    replicas[node - 1].start_moved_by = std::max(replicas[node - 1].start_moved_by, index);
    if (applies_committed(node, index)) {
        log_starts.emplace(index, start);
    }
}

void PartitionModel::forget(std::uint32_t node) {
    ReplicaModel& replica = replicas[node - 1];
    replica.log.truncate(LogIndex{1});
    replica = ReplicaModel{std::move(replica.log)};
}

std::optional<std::int64_t> PartitionModel::acknowledge(Told batch, std::uint32_t batch_crc) {
    LogIndex const index = committed.index_of(batch.offset);
    const EntryInfo* const entry = committed.at(index);
    if (entry == nullptr || entry->batch_crc != batch_crc) {
        return std::nullopt;
    }
    promises.acknowledged_entry = std::max(promises.acknowledged_entry, index);
    Told& told = promises.acknowledged = kept(promises.acknowledged);
    if (entry->end_offset > told.offset) {
        told = {entry->end_offset, std::max(told.epoch, batch.epoch)};
    }
    return entry->end_offset;
}

void PartitionModel::show_watermark(Told watermark) {
    promises.watermark = kept(promises.watermark);
    promises.watermark.raise(watermark);
}

void PartitionModel::show_log_start(Told start) {
    if (has_lost_entries() && committed.last_index() != LogIndex{}) {
        start.offset = std::min(start.offset, committed.last().log_start);  // see log_start_at()
    }
    promises.log_start = kept(promises.log_start);
    promises.log_start.raise(start);
}

void PartitionModel::spill(SpillFile& file) const {
    links_.spill(file);
    committed.spill(file);
    producers.spill(file);
    for (const ReplicaModel& replica : replicas) {
        replica.log.spill(file);
    }
    for (const InfoLog& log : abandoned_) {
        log.spill(file);
    }
}

}  // namespace brokersim
