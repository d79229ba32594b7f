// Folds, commits, undoes and compacts the entries of a partition.
#include "broker_core/broker/records.h"

#include "broker_core/base/check.h"
#include "broker_core/partition/record_batch.h"

#include <algorithm>

namespace broker {
namespace {

partition::Offsets::Control control_of(raft::ControlKind kind) {
    return kind == raft::ControlKind::count_records ? partition::Offsets::Control::count_records
                                                    : partition::Offsets::Control::other;
}

}  // namespace

Records::Records(const PartitionEnv& env)
    : env_{env}, offsets_{env.disk.page_file()}, producers_{producer_options(env.tuning.broker)} {
    base_.producers = producers_;  // empty, but with the configured rules
    base_.next = env.topic().first_offset;
    base_.log_start = base_.next;
    restart(LogIndex{});
}

void Records::restart(LogIndex base) {
    producers_ = base_.producers;
    offsets_.restart(base, base_.next, base_.counts_records);
    log_starts_.clear();
    raised_starts_.clear();
    log_start_ = base_.log_start;
    anchored_start_ = base_.log_start;
    applied_ = base;
}

void Records::load_base(const raft::Snapshot& snapshot) {
    Result<PartitionState> state =
        decode_partition_state(snapshot.state, snapshot.index, producers_.options());
    CHECK(state.has_value());  // the boot has decoded it, or a leader encoded it
    base_ = std::move(*state);
    restart(snapshot.index);
}

void Records::recover(const raft::Raft& raft) {
    const raft::Log& log = raft.log();
    if (log.start() != LogIndex{}) {
        load_base(log.snapshot());
    }
    LogIndex const last = log.last_index();
    // The commit index is unknown, but a new leader rarely truncates more than the appends that
    // were in flight, with a few entries each.
    std::uint64_t const undoable = std::uint64_t{4} * env_.tuning.raft.max_inflight;
    producers_.skip_undo_up_to(last - std::min(last.value(), undoable));
    for (LogIndex index = log.first_index(); index <= last; ++index) {
        fold(raft, index);
    }
}

void Records::install(const raft::Snapshot& snapshot) {
    Offset const former_start = log_start_;
    load_base(snapshot);
    deletion_.reset();
    retained_bytes_ = 0;
    deleted_bytes_ = 0;
    ++rewrites_;
    // Lower than before only where power took from others what had moved it here.
    if (log_start_ != former_start) {
        env_.probes.reached(Probe::log_start_applied);
    }
}

void Records::fold(const raft::Raft& raft, LogIndex index) {
    const raft::Entry& entry = raft.log().at(index);
    fold_producers(producers_, entry, index, offsets_.log_end());
    if (!entry.control) {
        partition::RecordBatchView const batch{entry.payload};
        CHECK(batch.base_offset() == offsets_.log_end());
        offsets_.append_batch(batch.records_count(), batch.latest_ms());
        return;
    }
    raft::ControlKind const kind = raft::control_kind(entry.payload);
    if (kind == raft::ControlKind::log_start) {
        Result<Offset> const start = decode_log_start(entry.payload);
        CHECK(start.has_value());  // a leader wrote it, checksums brought it here
        log_starts_.push_back(LogStart{index, *start});
    }
    if (kind == raft::ControlKind::deletion && !deletion_) {
        deletion_ = index;
    }
    if (kind == raft::ControlKind::count_records && !offsets_.counts_records() &&
        index > LogIndex{1}) {
        env_.probes.reached(Probe::offsets_changed);
    }
    offsets_.append_control(control_of(kind));
}

void Records::commit(const raft::Raft& raft, LogIndex index) {
    apply_committed(raft, raft.commit());
    producers_.keep_up_to(index);
}

void Records::apply_committed(const raft::Raft& raft, LogIndex last) {
    for (LogIndex index = applied_.next(); index <= last; ++index) {
        const raft::Entry& entry = raft.log().at(index);
        retained_bytes_ += entry.control ? 0 : entry.size_bytes();
        if (!log_starts_.empty() && log_starts_.front().index == index) {
            raise_log_start(raft, log_starts_.front().offset);
            raised_starts_.push_back(log_starts_.front());
            log_starts_.pop_front();
        }
        applied_ = index;
    }
}

void Records::raise_log_start(const raft::Raft& raft, Offset start) {
    if (start <= log_start_) {
        return;
    }
    LogIndex const first = offsets_.index_of(start);
    for (LogIndex index = offsets_.index_of(log_start_); index < first; ++index) {
        const raft::Entry& entry = raft.log().at(index);
        retained_bytes_ -= entry.control ? 0 : std::min(retained_bytes_, entry.size_bytes());
        deleted_bytes_ += entry.control ? 0 : entry.size_bytes();
    }
    log_start_ = start;
    env_.probes.reached(Probe::log_start_applied);
    Fact fact{FactKind::log_start, env_.partition, raft.term(), applied_, applied_};
    fact.offset = start;
    env_.facts.push_back(fact);
}

// ---------------------------------------------------------------------------------------------
// Truncation

void Records::truncate(const raft::Raft& raft, LogIndex first) {
    if (deletion_ && *deletion_ >= first) {
        deletion_.reset();
    }
    ++rewrites_;
    if (first <= producers_.stable()) {
        // Below the former commit index, which only a quorum without syncs can lose: rebuild the
        // state.
        rebuild(raft, first.previous());
        return;
    }
    if (producers_.can_undo(first)) {
        producers_.truncate(first);
    } else {
        refold_producers(raft.log(), first.previous());
    }
    offsets_.truncate(first);
    while (!log_starts_.empty() && log_starts_.back().index >= first) {
        log_starts_.pop_back();
    }
}

void Records::refold_producers(const raft::Log& log, LogIndex last) {
    LogIndex const stable = producers_.stable();
    producers_ = base_.producers;
    producers_.skip_undo_up_to(last);
    for (LogIndex index = log.first_index(); index <= last; ++index) {
        fold_producers(producers_, log.at(index), index, offsets_.base_of(index));
    }
    producers_.keep_up_to(stable);
}

void Records::rebuild(const raft::Raft& raft, LogIndex last) {
    restart(raft.log().start());
    producers_.skip_undo_up_to(last);
    retained_bytes_ = 0;
    for (LogIndex index = raft.log().first_index(); index <= last; ++index) {
        fold(raft, index);
    }
    apply_committed(raft, std::min(last, raft.commit()));
}

// ---------------------------------------------------------------------------------------------
// Compaction

LogIndex Records::first_needed(LogIndex anchor) {
    while (!raised_starts_.empty() && raised_starts_.front().index <= anchor) {
        anchored_start_ = std::max(anchored_start_, raised_starts_.front().offset);
        raised_starts_.pop_front();
    }
    return offsets_.index_of(anchored_start_);
}

Bytes Records::compact(const raft::Log& log, LogIndex last) {
    base_.producers.skip_undo_up_to(last);
    for (LogIndex index = log.first_index(); index <= last; ++index) {
        const raft::Entry& entry = log.at(index);
        fold_producers(base_.producers, entry, index, base_.next);
        base_.next = offsets_.end_of(index);
        deleted_bytes_ -= entry.control ? 0 : std::min(deleted_bytes_, entry.size_bytes());
        if (entry.control && raft::control_kind(entry.payload) == raft::ControlKind::log_start) {
            Offset const start = *decode_log_start(entry.payload);
            base_.log_start = std::max(base_.log_start, start);
        }
    }
    base_.producers.keep_up_to(last);
    offsets_.compact(last);
    base_.counts_records = offsets_.base_counts_records();
    // The records up to here are deleted. No client may fetch them, even if the entry that moved
    // the start is lost, which takes more damage than a log can survive.
    base_.log_start = std::max(base_.log_start, base_.next);
    return encode_partition_state(base_);
}

}  // namespace broker
