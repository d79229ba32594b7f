// The Raft log in memory: a snapshot, the entries after it, and the comparisons that elections and
// replication need.
//
// Old entries keep only the head of their payload, and are packed, so that a long log does not fill
// the memory. A caller that needs the rest reads it from the log files.
#pragma once

#include "broker_core/base/block_queue.h"
#include "broker_core/base/bytes.h"
#include "broker_core/base/check.h"
#include "broker_core/base/entry_heads.h"
#include "broker_core/base/ids.h"
#include "broker_core/raft/configuration.h"

#include <ranges>
#include <vector>

namespace broker::raft {

/// One log entry; its position determines its index. Control entries are written by the broker
/// itself: a no-op without payload at the start of a leader's term, or one of the ControlKinds.
struct Entry {
    Term term;
    bool control = false;
    Bytes payload;                 // complete, or only its head
    std::uint32_t shed_bytes = 0;  // payload bytes that were dropped from memory

    /// Size of the complete payload.
    [[nodiscard]] std::uint64_t size_bytes() const { return payload.size() + shed_bytes; }
};

/// An entry in a received message.
struct EntryView {
    Term term;
    bool control = false;
    ByteSpan payload;
};

/// TermStart::mark of a term that begins with this entry.
std::uint32_t mark_of(const EntryView& first);

/// How much payload the log keeps in memory.
struct PayloadMemory {
    std::uint64_t whole_bytes = UINT64_MAX;  // limit for complete payloads; 0: keep none
    std::uint64_t entry_bytes = 0;           // what each of them counts for besides its size
    /// Kept of older payloads, for the layer above Raft. Control entries stay complete.
    std::size_t head_bytes = 0;
};

class Log {
public:
    Log() = default;
    /// `heads` follow the snapshot, and `entries` follow these. Old ones may lack payload bytes.
    explicit Log(std::vector<Entry> entries, Snapshot snapshot = {}, EntryHeads heads = {});

    /// The snapshot that replaces the entries up to start().
    [[nodiscard]] const Snapshot& snapshot() const { return snapshot_; }
    /// The encoded snapshot, as it is sent and stored.
    [[nodiscard]] ByteSpan snapshot_bytes() const { return snapshot_bytes_; }
    /// The last index covered by the snapshot; 0 if there is none.
    [[nodiscard]] LogIndex start() const { return snapshot_.index; }
    [[nodiscard]] LogIndex first_index() const { return start().next(); }
    [[nodiscard]] LogIndex last_index() const { return last_; }
    [[nodiscard]] Term last_term() const { return last_term_; }
    /// The term of the entry at `index`, start() included; 0 for any other index.
    [[nodiscard]] Term term_at(LogIndex index) const {
        if (index == start()) {
            return snapshot_.term;
        }
        if (index > shed_) {
            return index <= last_ ? whole(index).term : Term{};
        }
        return index > start() ? heads_.term_at(head_position(index)) : Term{};
    }
    /// Requires first_index() <= index <= last_index(). An entry that is not whole is valid until
    /// the next call.
    [[nodiscard]] const Entry& at(LogIndex index) const {
        CHECK(index <= last_index());
        if (index > shed_) {
            return whole(index);
        }
        CHECK(index > start());
        return unpack(index);
    }
    /// TermStart::mark of the entries of this term.
    [[nodiscard]] std::uint32_t mark_of(Term term) const {
        for (const TermStart& start : terms_ | std::views::reverse) {
            if (start.term <= term) {
                return start.term == term ? start.mark : 0;
            }
        }
        return 0;
    }
    /// Whether the log is known to hold an entry with this index, term and mark; (0, 0) always
    /// matches, and so does an unknown mark.
    [[nodiscard]] bool matches(LogIndex index, Term term, std::uint32_t mark = 0) const {
        return index >= start() && index <= last_index() && term_at(index) == term &&
               (mark == 0 || mark_of(term) == mark || mark_of(term) == 0);
    }
    /// The same, or the snapshot may have replaced such an entry.
    [[nodiscard]] bool may_match(LogIndex index, Term term, std::uint32_t mark = 0) const;
    /// The first entry that the snapshot's history contradicts; last_index() + 1: none.
    [[nodiscard]] LogIndex first_conflict(const Snapshot& other) const;
    /// For a snapshot up to this entry.
    [[nodiscard]] std::vector<TermStart> terms_up_to(LogIndex index) const;
    /// Whether a candidate's last entry is at least as up to date as the last one here (Raft paper
    /// 5.4.1).
    [[nodiscard]] bool up_to_date(LogIndex index, Term term) const {
        return term > last_term() || (term == last_term() && index >= last_index());
    }
    /// The largest index <= `index` whose term is <= `term`: the last one where two logs can agree.
    /// Skips whole terms instead of single entries (the optimisation of Raft paper 5.3). An index
    /// before the start is returned unchanged, since nothing is known about it except that it was
    /// committed.
    [[nodiscard]] LogIndex last_possible_match(LogIndex index, Term term) const;

    /// The last entry without its complete payload; start() if there is none.
    [[nodiscard]] LogIndex last_shed() const { return shed_; }
    [[nodiscard]] bool is_whole(LogIndex index) const { return index > shed_; }
    /// Payload bytes of the entries that are complete.
    [[nodiscard]] std::uint64_t whole_bytes() const { return whole_bytes_; }
    /// Drops the oldest complete payloads beyond the limit, up to the entry `last`, except for
    /// their heads.
    void shed(LogIndex last, const PayloadMemory& memory) {
        while (shed_ < last &&
               (whole_bytes_ + (last_.value() - shed_.value()) * memory.entry_bytes >
                    memory.whole_bytes ||
                memory.whole_bytes == 0)) {
            shed_next(memory.head_bytes);
        }
    }

    void append(Entry entry) {
        if (entry.term != last_term_) {
            note_term(last_.next(), entry);
        }
        whole_bytes_ += entry.payload.size();
        last_term_ = entry.term;
        entries_.push_back(std::move(entry));
        ++last_;
    }
    /// Removes every entry from `first` on. Requires first > start().
    void truncate(LogIndex first);
    /// Replaces the entries up to snapshot.index with the snapshot. Requires that the log holds
    /// that entry.
    void compact(Snapshot snapshot);
    /// Replaces the whole log with the snapshot.
    void reset(Snapshot snapshot);

private:
    [[nodiscard]] const Entry& whole(LogIndex index) const {
        return entries_[index.value() - shed_.value() - 1];
    }
    [[nodiscard]] std::size_t head_position(LogIndex index) const {
        return index.value() - start().value() - 1;
    }
    [[nodiscard]] const Entry& unpack(LogIndex index) const;
    void note_term(LogIndex index, const Entry& first);
    /// Packs the oldest complete entry.
    void shed_next(std::size_t head_bytes);

    Snapshot snapshot_;
    Bytes snapshot_bytes_;
    std::vector<TermStart> terms_;   // those of the snapshot, then those of the entries
    EntryHeads heads_;               // of the entries start() + 1 to shed_
    BlockQueue<Entry> entries_;      // index shed_ + 1 + i is at position i
    LogIndex shed_;                  // Invariant: start() <= shed_ <= last_index().
    LogIndex last_;                  // Invariant: shed_ + entries_.size().
    Term last_term_;                 // Invariant: term_at(last_).
    std::uint64_t whole_bytes_ = 0;  // Invariant: payload bytes of entries_.
    mutable Entry unpacked_;         // what at() returns of an entry that is not whole
};

}  // namespace broker::raft
