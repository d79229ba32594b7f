// Deletes old records: moves the start of the records, and compacts the log before it.
//
// The start moves only by a committed control entry, so that every replica moves it at the same
// place of the log, and never to or beyond the high watermark (KAFKA-5634). A snapshot replaces
// only entries wholly below the start, and not the last few of them, so that a slow follower needs
// no snapshot. Once a partition is idle and has no records left, a snapshot replaces its whole log:
// else the last deleted records would stay on the disk forever. Producers outlive their records: a
// table that forgot them with their last batch would take a late retry for a new batch, or refuse
// the next one (KAFKA-7190, KIP-360).
#include "broker_core/base/check.h"
#include "broker_core/broker/partition_state.h"
#include "broker_core/broker/replica.h"
#include "broker_core/partition/record_batch.h"
#include "broker_core/raft/configuration.h"

#include <algorithm>

namespace broker {
namespace {

partition::Offsets::Control control_of(raft::ControlKind kind) {
    return kind == raft::ControlKind::count_records ? partition::Offsets::Control::count_records
                                                    : partition::Offsets::Control::other;
}

}  // namespace

Result<void> Replica::delete_records(Time now, Offset before) {
    if (!leads()) {
        return fail(ErrorCode::not_leader, "replica: delete records");
    }
    if (!watermark_known() || !raft_->leadership().accepts_proposals() || deletion_) {
        return fail(ErrorCode::busy, "replica: delete records");
    }
    Offset const start = before < Offset{} ? high_watermark() : before;
    if (start > high_watermark()) {
        return fail(ErrorCode::invalid, "replica: delete records that are not committed");
    }
    if (start <= newest_log_start()) {
        return {};  // they are gone, or about to be
    }
    env_.probes.reached(Probe::records_deleted);
    move_log_start(now, start);
    return {};
}

Result<void> Replica::delete_partition(Time now) {
    if (!leads()) {
        return fail(ErrorCode::not_leader, "replica: delete partition");
    }
    if (deletion_) {
        return {};
    }
    if (!watermark_known() || !raft_->leadership().accepts_proposals()) {
        return fail(ErrorCode::busy, "replica: delete partition");
    }
    raft_->as_leader().propose(
        raft::Propose{Bytes{static_cast<std::byte>(raft::ControlKind::deletion)}, true});
    settle(now);
    return {};
}

void Replica::abandon() {
    end_waiters_unknown();
    wal_.drop_replies();
}

void Replica::enforce_retention(Instant now, const TopicConfig& topic) {
    const BrokerTuning& tuning = env_.tuning.broker;
    std::uint64_t const bytes =
        topic.retention_bytes != 0 ? topic.retention_bytes : tuning.retention_bytes;
    Duration const time =
        topic.retention_time != Duration{} ? topic.retention_time : tuning.retention_time;
    if (!leads() || !watermark_known() || !raft_->leadership().accepts_proposals() ||
        !log_starts_.empty() || deletion_) {
        return;
    }
    std::int64_t const oldest_ms =
        time == Duration{} ? INT64_MIN : (now.wall.nanoseconds() - time.nanoseconds()) / 1'000'000;
    // As in Kafka what goes is a segment's worth, so that not every record costs an entry; a limit
    // smaller than a segment sets its own pace.
    std::uint64_t const slack =
        must_free_space() ? 0 : std::min(bytes, env_.tuning.wal.segment_bytes);
    std::uint64_t excess =
        bytes != 0 && retained_bytes_ > bytes + slack ? retained_bytes_ - bytes : 0;
    bool const is_young =
        oldest_batch_.log_start == log_start_ && oldest_batch_.latest_ms >= oldest_ms;
    if ((excess == 0 && (time == Duration{} || is_young)) || log_start_ >= high_watermark()) {
        return;
    }
    LogIndex keep = offsets_.index_of(log_start_);
    for (LogIndex index = keep; index <= raft_->commit(); ++index) {
        const raft::Entry& entry = raft_->log().at(index);
        if (entry.control) {
            continue;  // goes with the records behind it, and is never the reason
        }
        std::int64_t const latest_ms = partition::RecordBatchView{entry.payload}.latest_ms();
        // An earlier version may have stored a batch without any time, whose age is unknown.
        bool const old = latest_ms != partition::no_timestamp && latest_ms < oldest_ms;
        if (excess < entry.size_bytes() && !old) {
            oldest_batch_ = {std::max(log_start_, offsets_.base_of(keep)),
                             latest_ms == partition::no_timestamp ? INT64_MAX : latest_ms};
            break;  // a batch stays while a part of it is within the limit
        }
        excess -= std::min(excess, entry.size_bytes());
        keep = index.next();
    }
    Offset const start = std::min(offsets_.base_of(keep), high_watermark());
    if (start > log_start_) {
        env_.probes.reached(Probe::retention_moved);
        move_log_start(now.monotonic, start);
    }
}

bool Replica::must_free_space() const {
    return rejects_records() || (raft_->leadership().has_full_follower() &&
                                 raft_->leadership().voters_in_sync() <
                                     env_.topics.topic_of(info_.id).min_insync_replicas);
}

void Replica::move_log_start(Time now, Offset start) {
    raft_->as_leader().propose(raft::Propose{encode_log_start(start), true});
    settle(now);
}

Offset Replica::newest_log_start() const {
    return log_starts_.empty() ? log_start_ : log_starts_.back().offset;
}

// ---------------------------------------------------------------------------------------------
// What an entry makes

void Replica::fold(LogIndex index) {
    const raft::Entry& entry = raft_->log().at(index);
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
    offsets_.append_control(control_of(kind));
}

void Replica::apply_committed(LogIndex last) {
    for (LogIndex index = applied_.next(); index <= last; ++index) {
        const raft::Entry& entry = raft_->log().at(index);
        retained_bytes_ += entry.control ? 0 : entry.size_bytes();
        if (!log_starts_.empty() && log_starts_.front().index == index) {
            raise_log_start(log_starts_.front().offset);
            raised_starts_.push_back(log_starts_.front());
            log_starts_.pop_front();
        }
        applied_ = index;
    }
}

void Replica::raise_log_start(Offset start) {
    if (start <= log_start_) {
        return;
    }
    LogIndex const first = offsets_.index_of(start);
    for (LogIndex index = offsets_.index_of(log_start_); index < first; ++index) {
        const raft::Entry& entry = raft_->log().at(index);
        retained_bytes_ -= entry.control ? 0 : std::min(retained_bytes_, entry.size_bytes());
        deleted_bytes_ += entry.size_bytes();
    }
    log_start_ = start;
    env_.probes.reached(Probe::log_start_applied);
    Fact fact{FactKind::log_start, info_.id, raft_->term(), applied_, applied_};
    fact.offset = start;
    env_.facts.push_back(fact);
}

// ---------------------------------------------------------------------------------------------
// Compaction

bool Replica::is_idle_and_empty(Time now) const {
    constexpr std::int64_t idle_timeouts = 16;  // election timeouts: slow followers have caught up
    return log_start_ == offsets_.log_end() && raft_->anchor() == raft_->log().last_index() &&
           now >= appended_at_ + env_.tuning.raft.election_timeout * idle_timeouts;
}

void Replica::maybe_compact(Time now) {
    const raft::Log& log = raft_->log();
    if (deletion_) {
        return;  // no snapshot knows of a deletion
    }
    // By those entries alone that nothing can undo: else the records between would be needed again.
    while (!raised_starts_.empty() && raised_starts_.front().index <= raft_->anchor()) {
        anchored_start_ = std::max(anchored_start_, raised_starts_.front().offset);
        raised_starts_.pop_front();
    }
    LogIndex const first_needed = offsets_.index_of(anchored_start_);
    bool const all = is_idle_and_empty(now);
    bool const at_once = all || must_free_space();
    std::uint64_t const keep = at_once ? 1 : env_.tuning.raft.trailing + 1;
    if (first_needed.value() <= log.start().value() + keep || wal_.compacting()) {
        return;
    }
    // Only entries that are committed permanently, as a base cannot be truncated; and only durable
    // ones: a base that outlives the entries it replaces would leave a node without records that
    // the leader counts on it. A follower that receives a snapshot also needs what follows it: in a
    // busy partition it would else get one snapshot after another, and never be in sync. Only a
    // full disk is more urgent.
    LogIndex const permanent =
        wal_.space().is_short() ? raft_->anchor() : raft_->leadership().compactable();
    LogIndex const target =
        std::min({first_needed - keep, permanent, raft_->stable(), wal_.progress().flushed()});
    if (target < log.start() + (at_once ? 1 : env_.tuning.raft.snapshot_threshold)) {
        return;
    }
    if (!at_once &&
        deleted_bytes_ < log.snapshot_bytes().size() * env_.tuning.raft.snapshot_ratio) {
        return;
    }
    base_state_.producers.skip_undo_up_to(target);
    for (LogIndex index = log.first_index(); index <= target; ++index) {
        const raft::Entry& entry = log.at(index);
        fold_producers(base_state_.producers, entry, index, base_state_.next);
        base_state_.next = offsets_.end_of(index);
        deleted_bytes_ -= std::min(deleted_bytes_, entry.size_bytes());
        if (entry.control && raft::control_kind(entry.payload) == raft::ControlKind::log_start) {
            Offset const start = *decode_log_start(entry.payload);
            base_state_.log_start = std::max(base_state_.log_start, start);
        }
    }
    base_state_.producers.keep_up_to(target);
    offsets_.compact(target);
    base_state_.counts_records = offsets_.base_counts_records();
    // The records up to here are deleted. No client may fetch them, even if the entry that moved
    // the start is lost, which takes more damage than a log can survive.
    base_state_.log_start = std::max(base_state_.log_start, base_state_.next);
    raft::Snapshot snapshot = raft_->snapshot_at(target, encode_partition_state(base_state_));
    wal_.compact(wal::Base{target, snapshot.term, false, raft::encode_snapshot(snapshot)});
    raft_->compact(std::move(snapshot));
    env_.facts.push_back(Fact{FactKind::compacted, info_.id, raft_->term(), target, target});
}

void Replica::install() {
    const raft::Snapshot& snapshot = raft_->log().snapshot();
    Result<PartitionState> state =
        decode_partition_state(snapshot.state, snapshot.index, producers_.options());
    CHECK(state.has_value());  // its checksum is whole, so a leader encoded it
    oldest_batch_ = {};
    base_state_ = std::move(*state);
    producers_ = base_state_.producers;
    offsets_.restart(snapshot.index, base_state_.next, base_state_.counts_records);
    log_starts_.clear();
    raised_starts_.clear();
    deletion_.reset();
    anchored_start_ = base_state_.log_start;
    retained_bytes_ = 0;
    deleted_bytes_ = 0;
    applied_ = snapshot.index;
    ByteSpan const bytes = raft_->log().snapshot_bytes();
    wal_.install(wal::Base{snapshot.index, snapshot.term, true, Bytes{bytes.begin(), bytes.end()}});
    env_.facts.push_back(
        Fact{FactKind::installed, info_.id, raft_->term(), snapshot.index, snapshot.index});
    // Lower than before only where power took from others what had moved it here.
    if (base_state_.log_start != log_start_) {
        log_start_ = base_state_.log_start;
        env_.probes.reached(Probe::log_start_applied);
    }
}

}  // namespace broker
