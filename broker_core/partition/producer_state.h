// The idempotent producers of one partition and their last batches: a pure function of the log.
//
// A producer numbers its records; the table remembers, per producer id, the epoch and the last five
// batches. Before an append the leader asks check(); after an append, its own or a follower's,
// apply() folds the batch in. What check() answers can so be recomputed from any log prefix.
//
// Rollback: the five batches that a truncated suffix pushed out would be lost, therefore every
// change is kept in an undo log until its entry is stable (committed: never truncated).
//
//     apply --> [ undo log: forgotten | entry 12 | entry 15 | entry 16 ]
//                                    ^ keep_up_to(11)        ^ truncate(16) takes back one
//
// A change takes over 200 bytes there, so a caller that folds a whole log skips the undo log for
// most of it, and folds again if one of those entries is truncated.
//
// Time is log time: the milliseconds that leaders measured on their monotonic clocks and wrote into
// the log (raft::ControlKind::producer_clock). The table itself reads no clock, so all replicas
// expire the same producers at the same offset; and it ignores the timestamps of records, because a
// client whose clock is wrong must not expire the producers of others.
//
//     leader:   mark(elapsed 125) | batch | batch | ... | mark(elapsed 125) | batch
//     table:    log time + 125      uses the producer, then removes producers idle for too long
//
// A leader writes a mark before a batch once clock_interval_ms() have passed, so log time lags
// behind by less than an eighth of the expiry when a batch is appended. A producer expires when it
// was idle for nine eighths of the expiry in log time, which is never before it was idle for the
// expiry. Kafka compares the broker's clock with the producer's last use in the same way.
//
// A producer that the table does not know must begin at sequence 0. Any other batch may have
// overtaken an earlier one, which an append would leave out of order forever (KAFKA-15591) and
// which librdkafka would report as delivered. Many clients cannot go on after that refusal, so the
// table remembers expired producers as long as it can, the oldest with the least:
//
//     in use --> idle: the last five batches --> retired: epoch and last sequence --> forgotten
//                (the newest idle_max)           (the newest retired_max)
//
// A permissive table lets an unknown producer begin at any sequence, as Kafka does since 2.5.
//
// An expired producer may restart at sequence 0 under the same epoch, as in Kafka, unless that
// batch is among the five in the table. A late retry of the first batch looks like such a restart
// and is stored again, so the expiry must exceed the delivery timeout.
// Source: KIP-98, KIP-360; Kafka ProducerStateManager and ProducerAppendInfo.
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/base/fifo.h"
#include "broker_core/base/ids.h"
#include "broker_core/base/result.h"
#include "broker_core/base/time.h"
#include "broker_core/partition/record_batch.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <span>

namespace broker::partition {

/// Batches remembered per producer; Kafka's, and so the largest max.in.flight that is safe.
inline constexpr std::size_t producer_window = 5;

/// Half of the 2^31 sequence numbers: as far back from the last one a number counts as an old one.
inline constexpr std::uint32_t sequences_known_max = std::uint32_t{1} << 30U;

/// The most that one mark of the producer clock may say: the range of a clock in nanoseconds.
inline constexpr std::int64_t clock_elapsed_max_ms = INT64_MAX / 1'000'000;

/// Log time before the first mark. Only differences have a meaning. A stored snapshot with a lower
/// log time took it from the timestamps of records (producer_snapshot.cpp).
inline constexpr std::int64_t log_time_begin_ms = INT64_MAX / 4;

/// What is remembered of one appended batch.
struct ProducerBatch {
    Sequence first_sequence;
    Sequence last_sequence;
    Offset first_offset;
    Offset last_offset;
    std::int64_t timestamp_ms = 0;  // the batch's max timestamp

    friend bool operator==(const ProducerBatch&, const ProducerBatch&) = default;
};

/// The state of one producer id: at least one batch, oldest first, all of one epoch.
class ProducerEntry {
public:
    ProducerEntry(ProducerEpoch epoch, const ProducerBatch& first, std::int64_t log_time_ms);

    [[nodiscard]] ProducerEpoch epoch() const { return epoch_; }
    [[nodiscard]] std::span<const ProducerBatch> batches() const {
        return {batches_.data(), batches_count_};
    }
    [[nodiscard]] const ProducerBatch& last() const { return batches_[batches_count_ - 1]; }
    /// Log time at the append of the last batch.
    [[nodiscard]] std::int64_t last_use_ms() const { return last_use_ms_; }
    /// How many sequence numbers, the last one included, are known to be used: all of the epoch
    /// since the first batch that the table saw, which need not have been the producer's first.
    [[nodiscard]] std::uint32_t known() const { return known_; }

    /// Remembers one more batch of the same epoch; the oldest of six is forgotten.
    void push(const ProducerBatch& batch, std::int64_t log_time_ms);
    /// Of a snapshot, which holds no more than the last batches.
    void set_known(std::uint32_t known) { known_ = known; }
    /// Counts as used at that log time, without a batch.
    void set_last_use(std::int64_t log_time_ms) { last_use_ms_ = log_time_ms; }

    /// Unused slots hold default batches, so that comparing members is comparing meaning.
    friend bool operator==(const ProducerEntry&, const ProducerEntry&) = default;

private:
    std::array<ProducerBatch, producer_window> batches_{};
    std::size_t batches_count_ = 0;  // Invariant: 1 <= batches_count_ <= producer_window.
    std::int64_t last_use_ms_ = 0;
    std::uint32_t known_ = 0;  // Invariant: known_ <= sequences_known_max.
    ProducerEpoch epoch_;
};

/// How far a producer has come. This is all that the table keeps of a retired one.
struct ProducerPosition {
    ProducerId id;
    Sequence last_sequence;
    std::uint32_t known = 0;  // as in ProducerEntry
    ProducerEpoch epoch;

    friend bool operator==(const ProducerPosition&, const ProducerPosition&) = default;
};

/// What a batch is against the table, with the Kafka code of its answer.
enum class ProducerVerdict : unsigned char {
    append,            // new: append it
    resume,            // the same past sequence 0, of a retired or unknown producer
    duplicate,         // exactly one of the last five: answer its offsets, append nothing
    duplicate_older,   // appended before the last five: success without an offset, (46)
    out_of_order,      // a gap, before the first known batch too; a new epoch not from 0, (45)
    invalid_epoch,     // fenced by a newer epoch, (47)
    unknown_producer,  // new or forgotten, and not starting at 0, (45)
};

const char* name_of(ProducerVerdict verdict);

struct ProducerCheck {
    ProducerVerdict verdict = ProducerVerdict::append;
    Offset first_offset{-1};  // of the original, if duplicate; else -1
    Offset last_offset{-1};

    friend bool operator==(const ProducerCheck&, const ProducerCheck&) = default;
};

/// A batch as its producer numbered it.
struct ProducedRange {
    ProducerId id;
    ProducerEpoch epoch;
    Sequence first_sequence;
    Sequence last_sequence;
};

/// The range of a batch of an idempotent producer. Requires: batch.has_producer().
[[nodiscard]] ProducedRange range_of(RecordBatchView batch);

/// Whether an unknown producer may begin at any sequence.
enum class UnknownProducer : unsigned char { strict, permissive };

struct ProducerStateOptions {
    UnknownProducer unknown_producer = UnknownProducer::strict;
    Duration expiry = Duration{std::int64_t{24} * 3600 * 1'000'000'000};
    std::uint32_t idle_max = 1000;  // expired producers in producers()
    std::uint32_t retired_max = 20'000;

    /// The time that a leader lets pass between two marks of the producer clock.
    [[nodiscard]] std::int64_t clock_interval_ms() const;
    /// A producer expires after so much log time without a batch.
    [[nodiscard]] std::int64_t idle_limit_ms() const;
};

class ProducerState {
public:
    explicit ProducerState(ProducerStateOptions options = {})
        : options_{options}, idle_limit_ms_{options.idle_limit_ms()} {}

    /// What `range` is against this table. Changes nothing, so that a batch that is refused later
    /// leaves no trace (KAFKA-6683).
    [[nodiscard]] ProducerCheck check(const ProducedRange& range) const;
    /// nullopt: the producer is new or forgotten.
    [[nodiscard]] std::optional<ProducerPosition> position_of(ProducerId id) const;

    /// Folds in one data batch that was appended at `base_offset`: its producer is used now, and
    /// producers that were idle for too long expire. A control batch changes nothing. Whatever the
    /// log holds is accepted: refusing was check()'s part, on the leader, before the append.
    /// Requires: index > last_index().
    void apply(RecordBatchView batch, Offset base_offset, LogIndex index);

    /// Folds in one mark of the producer clock, the entry at `index`: log time moves on. Producers
    /// expire with the next batch, so that a producer that comes back with that batch is not
    /// forgotten between check() and its append.
    /// Requires: index > last_index(), 0 <= elapsed_ms <= clock_elapsed_max_ms.
    void advance_clock(std::int64_t elapsed_ms, LogIndex index);

    /// Takes back every entry from `first` on; afterwards the table equals the fold of the entries
    /// before it.
    /// Requires: can_undo(first).
    void truncate(LogIndex first);
    [[nodiscard]] bool can_undo(LogIndex first) const {
        return first > stable_ && first > skipped_;
    }
    /// Entries up to `index` leave nothing in the undo log from now on.
    void skip_undo_up_to(LogIndex index) { skipped_ = std::max(skipped_, index); }

    /// Declares that no entry up to `index` will ever be truncated (it is committed), which
    /// releases the memory of its undo log. A lower index than before is ignored.
    void keep_up_to(LogIndex index);

    [[nodiscard]] const std::map<ProducerId, ProducerEntry>& producers() const {
        return producers_;
    }
    /// Whether the table holds a producer besides `id`.
    [[nodiscard]] bool knows_others(ProducerId id) const {
        return producers_.size() > producers_.count(id);
    }
    [[nodiscard]] std::int64_t log_time_ms() const { return log_time_ms_; }
    /// Oldest first. A position is outdated if its producer appears later, or in producers().
    [[nodiscard]] const std::deque<ProducerPosition>& retired() const { return retired_; }
    /// The last entry that was folded in.
    [[nodiscard]] LogIndex last_index() const { return last_index_; }
    /// The last entry that cannot be truncated: the mark of keep_up_to().
    [[nodiscard]] LogIndex stable() const { return stable_; }
    [[nodiscard]] const ProducerStateOptions& options() const { return options_; }
    /// Changes that could still be taken back.
    [[nodiscard]] std::size_t undo_size() const { return undo_.size(); }

    /// Appends the table as it is after last_index(); the format is in producer_snapshot.cpp, the
    /// checksum is the container's.
    void encode(Bytes& target) const;
    /// The table of a snapshot up to the entry `last`, which ends at offset `end`.
    /// Errors: corrupt, if `bytes` are not exactly what encode wrote for some table.
    [[nodiscard]] static Result<ProducerState> decode(ByteSpan bytes, LogIndex last, Offset end,
                                                      ProducerStateOptions options);

    /// Of exactly what operator== compares; the same on every replica and machine (B10).
    [[nodiscard]] std::uint64_t hash() const;
    /// Equal tables give equal answers from then on; undo log and marks do not count.
    friend bool operator==(const ProducerState& left, const ProducerState& right) {
        return left.producers_ == right.producers_ && left.log_time_ms_ == right.log_time_ms_ &&
               left.retired_ == right.retired_;
    }

private:
    /// One change: what stood there before the entry was applied.
    struct Undo {
        Undo(LogIndex index, ProducerId producer, const ProducerEntry* state, std::int64_t time_ms)
            : entry{index}, id{producer}, log_time_before_ms{time_ms} {
            if (state != nullptr) {
                before.emplace(*state);
            }
        }

        LogIndex entry;
        ProducerId id;                        // -1: only the log time changed
        std::optional<ProducerEntry> before;  // empty: the producer was unknown
        std::int64_t log_time_before_ms;
        bool retires = false;
        std::optional<ProducerPosition> forgotten;  // to make room for the producer that retires
    };

    void advance(LogIndex entry);
    void remember(ProducerId id, const ProducerEntry* before);
    void push_batch(const ProducedRange& range, const ProducerBatch& batch);
    /// The producer is new or was retired, or forgets the batches of its old epoch.
    void begin_entry(const ProducedRange& range, const ProducerBatch& batch);
    void expire();
    void retire(ProducerId id);
    /// Converts the times of a snapshot of format 1.
    void convert_times();

    ProducerStateOptions options_;
    std::int64_t idle_limit_ms_;  // of options_
    std::map<ProducerId, ProducerEntry> producers_;
    std::int64_t log_time_ms_ = log_time_begin_ms;
    std::deque<ProducerPosition> retired_;
    LogIndex last_index_;
    LogIndex stable_;
    LogIndex skipped_;  // the last entry whose changes may be missing from undo_

    // Invariant: no producer that was not expired at the last scan was last used before this. Until
    // one of them expires, the number of expired ones does not grow, and no scan is needed.
    std::int64_t oldest_use_bound_ms_ = INT64_MAX;
    Fifo<Undo> undo_;  // ascending by entry
};

}  // namespace broker::partition
