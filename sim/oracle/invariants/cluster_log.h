// What the invariants compare: the logs in the nodes' memory, and what is committed.
#pragma once

#include "broker_core/broker/node.h"
#include "sim/oracle/disk_truth.h"
#include "sim/oracle/shared_log.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <set>
#include <type_traits>
#include <utility>
#include <vector>

namespace brokersim {

/// One entry as seen in a node's memory or as committed.
struct EntryInfo {
    Term term;
    std::uint64_t chain = 0;      // hash of everything up to here
    std::int64_t end_offset = 0;  // Kafka offset after the entry
    std::uint32_t batch_crc = 0;  // of a data batch; 0: control entry
    std::uint32_t batch_bytes = 0;
    std::int64_t clock_ms = 0;   // the marks of the producer clock up to here, added up
    std::int64_t log_start = 0;  // first offset that entries up to here leave readable
    std::int64_t latest_ms = 0;  // the largest timestamp in a data batch
    bool control = false;
    bool ends = false;                   // the partition
    bool counts_records = false;         // from here on control entries take no offset
    std::array<std::byte, 5> padding{};  // so that SharedLog can compare blocks as bytes

    [[nodiscard]] bool takes_offsets() const { return !control || !counts_records; }
    friend bool operator==(const EntryInfo&, const EntryInfo&) = default;
};
static_assert(std::has_unique_object_representations_v<EntryInfo>);

/// A log of entry infos, index 1 first. Its copies share the memory of equal entries.
class InfoLog {
public:
    InfoLog() = default;
    /// first_offset: where the partition's offsets begin.
    explicit InfoLog(std::int64_t first_offset) : first_offset_{first_offset} {}

    [[nodiscard]] LogIndex last_index() const { return LogIndex{entries_.size()}; }
    [[nodiscard]] const EntryInfo* at(LogIndex index) const {
        std::uint64_t const position = index.value() - 1;  // index 0 wraps around
        return position < entries_.size() ? &entries_[position] : nullptr;
    }
    [[nodiscard]] bool holds(LogIndex index, Term term) const {
        const EntryInfo* const entry = at(index);
        return entry != nullptr && entry->term == term;
    }
    [[nodiscard]] std::int64_t end_offset() const { return end_offset(last_index()); }
    /// The Kafka offset after the entry at `index`; 0: before the first entry.
    [[nodiscard]] std::int64_t end_offset(LogIndex index) const {
        const EntryInfo* const entry = at(index);
        return entry == nullptr ? first_offset_ : entry->end_offset;
    }
    /// The entry that holds `offset`, or nothing.
    [[nodiscard]] LogIndex index_of(std::int64_t offset) const;
    /// The same, without a search if it is the entry at `likely`.
    [[nodiscard]] LogIndex index_of(std::int64_t offset, LogIndex likely) const {
        const EntryInfo* const entry = at(likely);
        bool const holds = entry != nullptr && offset < entry->end_offset &&
                           end_offset(likely.previous()) <= offset;
        return holds ? likely : index_of(offset);
    }
    /// The first entry of that term or a later one, or nothing.
    [[nodiscard]] LogIndex first_since(Term term) const;
    /// The last entry with that batch checksum, or nothing; at the cost of the log.
    [[nodiscard]] LogIndex index_of_batch(std::uint32_t batch_crc) const;
    /// Whether an entry deletes the partition; at the cost of the log.
    [[nodiscard]] bool ends() const;
    /// The records at offsets from `start` to `end`, which is not included; at the cost of the log.
    [[nodiscard]] std::uint64_t records_between(std::int64_t start, std::int64_t end) const;
    void push(const EntryInfo& info) { entries_.push_back(info); }
    /// Appends entry `index` of `other`, which follows the last one here.
    void push_from(const InfoLog& other, LogIndex index);
    void truncate(LogIndex first) {
        entries_.truncate(first.value() - 1);  // index 0 wraps around
        while (!configurations_.empty() && configurations_.back().first >= first) {
            configurations_.pop_back();
        }
    }
    void clear() {
        entries_.truncate(0);
        configurations_.clear();
    }
    /// The last configuration among the entries up to `index`; nullptr: none.
    [[nodiscard]] const broker::raft::Configuration* configuration_at(LogIndex index) const {
        const Change* const change = last_change(index);
        return change == nullptr ? nullptr : &change->second;
    }
    /// Where that configuration stands; 0: before the log.
    [[nodiscard]] LogIndex configuration_index(LogIndex index) const {
        const Change* const change = last_change(index);
        return change == nullptr ? LogIndex{} : change->first;
    }
    /// Whether `holds` is true of the configuration at `index` or of a later one. first: the
    /// configuration that the partition was created with.
    template <class Holds>
    [[nodiscard]] bool any_configuration_since(LogIndex index,
                                               const broker::raft::Configuration& first,
                                               Holds holds) const {
        const broker::raft::Configuration* const then = configuration_at(index);
        if (holds(then == nullptr ? first : *then)) {
            return true;
        }
        return std::any_of(first_change_after(index), configurations_.end(),
                           [&](const Change& change) { return holds(change.second); });
    }
    /// The first entries of `other`, up to `last` or as many as it has.
    void begin_with(const InfoLog& other, LogIndex last) {
        *this = other;
        truncate(last.next());
    }
    /// Appends what `entry` adds behind the last one. on_disk: the link of this entry on the
    /// node's disk, for one of which the node keeps only the head.
    void push_entry(const broker::raft::Entry& entry, const Link* on_disk);
    void spill(SpillFile& file) const { entries_.spill(file); }

private:
    using Change = std::pair<LogIndex, broker::raft::Configuration>;

    [[nodiscard]] std::vector<Change>::const_iterator first_change_after(LogIndex index) const {
        return std::ranges::upper_bound(configurations_, index, {}, &Change::first);
    }
    [[nodiscard]] const Change* last_change(LogIndex index) const {
        if (configurations_.empty() || configurations_.back().first <= index) {
            return configurations_.empty() ? nullptr : &configurations_.back();
        }
        auto const later = first_change_after(index);
        return later == configurations_.begin() ? nullptr : &*std::prev(later);
    }
    /// Adds what a control entry changes to `info`, which will be the last one.
    void note_control(const broker::raft::Entry& entry, EntryInfo& info);

    std::int64_t first_offset_ = 0;
    SharedLog<EntryInfo> entries_ = SharedLog<EntryInfo>::original();
    std::vector<Change> configurations_;  // ascending
};

/// Per partition: the log in the memory of every node, and the committed log, whose entries are
/// those that were reported first.
class ClusterLog {
public:
    explicit ClusterLog(const broker::Topics& topics);

    [[nodiscard]] InfoLog& memory(std::uint32_t node, PartitionId partition) {
        return memory_[(node - 1) * partitions_ + partition.value()];
    }
    [[nodiscard]] InfoLog& committed(PartitionId partition) {
        return committed_[partition.value()];
    }
    [[nodiscard]] const InfoLog& committed(PartitionId partition) const {
        return committed_[partition.value()];
    }
    /// The history that a snapshot at (`last`, `term`) stands for: an abandoned one if only that
    /// has this entry, else the committed log.
    [[nodiscard]] const InfoLog& history_of(PartitionId partition, LogIndex last, Term term) const;
    /// That history up to `last`, or all of it if it is shorter.
    [[nodiscard]] FoldedLog committed_links(PartitionId partition, LogIndex last, Term term);
    /// Keeps `log` up to `last` as an abandoned history: a quorum had committed it, and the cluster
    /// continued without it. Nodes may still hold snapshots of it.
    void abandon(PartitionId partition, const InfoLog& log, LogIndex last);
    /// Remembers the batches of a node's log from `first` on, which it is about to truncate.
    void remember_cut(std::uint32_t node, PartitionId partition, LogIndex first);
    /// Whether the batch with this checksum was at `offset` of the node's log and was truncated.
    [[nodiscard]] bool was_cut(std::uint32_t node, PartitionId partition, std::int64_t offset,
                               std::uint32_t batch_crc) const;
    void forget_node(std::uint32_t node);
    /// Entry `index` of the committed log was acknowledged to a client (acks=all).
    void acknowledge(PartitionId partition, LogIndex index) {
        LogIndex& last = acknowledged_[partition.value()];
        last = std::max(last, index);
    }
    /// The last such entry that is still part of the committed log; 0: none.
    [[nodiscard]] LogIndex acknowledged(PartitionId partition) const {
        return std::min(acknowledged_[partition.value()], committed(partition).last_index());
    }
    /// The committed log is replaced from `first` on, after a legal loss.
    void cut_committed(PartitionId partition, LogIndex first) {
        committed(partition).truncate(first);
        links_[partition.value()].truncate(first);
        LogIndex& last = acknowledged_[partition.value()];
        last = std::min(last, first.previous());
    }
    /// The partition was deleted, and its replicas and files with it: nothing is compared any more.
    void end(PartitionId partition) { endings_[partition.value()].has_ended = true; }
    [[nodiscard]] bool has_ended(PartitionId partition) const {
        return endings_[partition.value()].has_ended;
    }
    /// Replicas that do not know of the deletion may continue, because an operator ordered it or a
    /// disk forgot it: their log is now another one.
    void go_on(PartitionId partition) {
        endings_[partition.value()].goes_on = has_ended(partition);
    }
    [[nodiscard]] bool went_on(PartitionId partition) const {
        return endings_[partition.value()].goes_on;
    }
    /// The term of the leader that last replaced part of the committed log, after a legal loss; 0:
    /// none did. Nodes of an earlier term still report a history that is over.
    [[nodiscard]] Term& lineage(PartitionId partition) { return lineages_[partition.value()]; }
    [[nodiscard]] Term lineage(PartitionId partition) const { return lineages_[partition.value()]; }
    /// An operator has ordered a forced configuration, which begins `term`.
    void note_forced(PartitionId partition, Term term) { forced_terms_.emplace(partition, term); }
    /// Whether such a term lies above `after`, up to and including `until`.
    [[nodiscard]] bool was_forced(PartitionId partition, Term after, Term until) const {
        auto const next = forced_terms_.upper_bound({partition, after});
        return next != forced_terms_.end() && *next <= std::pair{partition, until};
    }
    void name_voter(PartitionId partition, const broker::Member& member, LogIndex index) {
        LogIndex& last = named_voters_[{partition, member}];
        last = std::max(last, index);
    }
    /// The last place at which a configuration in any log named the member a voter, whatever became
    /// of that entry; 0: none did.
    [[nodiscard]] LogIndex last_named_voter(PartitionId partition,
                                            const broker::Member& member) const {
        auto const at = named_voters_.find({partition, member});
        return at == named_voters_.end() ? LogIndex{} : at->second;
    }
    void spill(SpillFile& file) const;

private:
    struct Ending {
        bool has_ended = false;
        bool goes_on = false;
    };

    std::uint32_t partitions_;
    std::vector<InfoLog> memory_;
    std::vector<std::set<std::pair<std::int64_t, std::uint32_t>>> cut_;  // as memory_
    std::vector<InfoLog> committed_;
    std::vector<FoldedLog> links_;                 // of committed_, as far as they were asked for
    std::vector<std::vector<InfoLog>> abandoned_;  // by partition
    std::vector<Term> lineages_;
    std::set<std::pair<PartitionId, Term>> forced_terms_;
    std::map<std::pair<PartitionId, broker::Member>, LogIndex> named_voters_;
    std::vector<LogIndex> acknowledged_;  // by partition
    std::vector<Ending> endings_;         // by partition
};

/// The voters that a partition was created with.
broker::raft::Configuration first_configuration(const broker::Topics& topics,
                                                PartitionId partition);

}  // namespace brokersim
