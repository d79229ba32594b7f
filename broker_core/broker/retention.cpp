// Deletes old records. It moves the start of the records, and compacts the log before
// it.
//
// The start moves only by a committed control entry, so that every replica moves it at the same
// place of the log, and never to or beyond the high watermark (KAFKA-5634). A snapshot replaces
// only entries wholly below the start, and not the last few of them, so that a slow follower needs
// no snapshot. Once a partition is idle and has no records left, a snapshot replaces its whole log:
// else the last deleted records would stay on the disk forever. Producers outlive their records: a
// table that forgot them with their last batch would take a late retry for a new batch, or refuse
// the next one (KAFKA-7190, KIP-360).
#include "broker_core/broker/full_disk.h"
#include "broker_core/broker/serving.h"
#include "broker_core/partition/record_batch.h"

#include <algorithm>

namespace broker {

bool Serving::may_delete() const {
    raft::LeaderView const leadership = raft_.leadership();
    return leadership.has_own_commit() && leadership.accepts_proposals() && !records_.ending();
}

Result<void> Serving::delete_records(Time now, Offset before) {
    if (!raft_.is_leader()) {
        return fail(ErrorCode::not_leader, "replica: delete records");
    }
    if (!may_delete()) {
        return fail(ErrorCode::busy, "replica: delete records");
    }
    Offset const start = before < Offset{} ? high_watermark() : before;
    if (start > high_watermark()) {
        return fail(ErrorCode::invalid, "replica: delete records that are not committed");
    }
    if (start <= records_.pending_start().value_or(records_.log_start())) {
        return {};  // they are gone, or about to be
    }
    env_.probes.reached(Probe::records_deleted);
    propose(now, raft::Propose{encode_log_start(start), true});
    return {};
}

Result<void> Serving::delete_partition(Time now) {
    if (!raft_.is_leader()) {
        return fail(ErrorCode::not_leader, "replica: delete partition");
    }
    if (records_.ending()) {
        return {};
    }
    if (!may_delete()) {
        return fail(ErrorCode::busy, "replica: delete partition");
    }
    propose(now, raft::Propose{Bytes{static_cast<std::byte>(raft::ControlKind::deletion)}, true});
    return {};
}

void Serving::enforce_retention(Instant now, const TopicConfig& topic) {
    const BrokerTuning& tuning = env_.tuning.broker;
    std::uint64_t const bytes =
        topic.retention_bytes != 0 ? topic.retention_bytes : tuning.retention_bytes;
    Duration const time =
        topic.retention_time != Duration{} ? topic.retention_time : tuning.retention_time;
    if (!may_delete() || records_.pending_start()) {
        return;
    }
    std::int64_t const oldest_ms =
        time == Duration{} ? INT64_MIN : (now.wall.nanoseconds() - time.nanoseconds()) / 1'000'000;
    // As in Kafka what goes is a segment's worth, so that not every record costs an entry; a limit
    // smaller than a segment sets its own pace.
    std::uint64_t const slack = must_free_space(raft_, wal_, env_.topic())
                                    ? 0
                                    : std::min(bytes, env_.tuning.wal.segment_bytes);
    std::uint64_t excess = bytes != 0 && records_.retained_bytes() > bytes + slack
                               ? records_.retained_bytes() - bytes
                               : 0;
    bool const is_young = oldest_batch_.log_start == records_.log_start() &&
                          oldest_batch_.rewrites == records_.rewrites() &&
                          oldest_batch_.latest_ms >= oldest_ms;
    if ((excess == 0 && (time == Duration{} || is_young)) ||
        records_.log_start() >= high_watermark()) {
        return;
    }
    LogIndex keep = records_.offsets().index_of(records_.log_start());
    for (LogIndex index = keep; index <= raft_.commit(); ++index) {
        const raft::Entry& entry = raft_.log().at(index);
        if (entry.control) {
            continue;  // goes with the records behind it, and is never the reason
        }
        std::int64_t const latest_ms = partition::RecordBatchView{entry.payload}.latest_ms();
        // An earlier version may have stored a batch without any time, whose age is unknown.
        bool const old = latest_ms != partition::no_timestamp && latest_ms < oldest_ms;
        if (excess < entry.size_bytes() && !old) {
            oldest_batch_ = {std::max(records_.log_start(), records_.offsets().base_of(keep)),
                             latest_ms == partition::no_timestamp ? INT64_MAX : latest_ms,
                             records_.rewrites()};
            break;  // a batch stays while a part of it is within the limit
        }
        excess -= std::min(excess, entry.size_bytes());
        keep = index.next();
    }
    Offset const start = std::min(records_.offsets().base_of(keep), high_watermark());
    if (start > records_.log_start()) {
        env_.probes.reached(Probe::retention_moved);
        propose(now.monotonic, raft::Propose{encode_log_start(start), true});
    }
}

// ---------------------------------------------------------------------------------------------
// Compaction

bool Serving::is_idle_and_empty(Time now) const {
    constexpr std::int64_t idle_timeouts = 16;  // election timeouts: slow followers have caught up
    return records_.log_start() == records_.offsets().log_end() &&
           raft_.anchor() == raft_.log().last_index() &&
           now >= appended_at_ + env_.tuning.raft.election_timeout * idle_timeouts;
}

void Serving::maybe_compact(Time now) {
    const raft::Log& log = raft_.log();
    if (records_.ending()) {
        return;  // no snapshot knows of a deletion
    }
    LogIndex const first_needed = records_.first_needed(raft_.anchor());
    bool const all = is_idle_and_empty(now);
    bool const at_once = all || must_free_space(raft_, wal_, env_.topic());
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
        wal_.is_short_of_space() ? raft_.anchor() : raft_.leadership().compactable();
    LogIndex const target =
        std::min({first_needed - keep, permanent, raft_.stable(), wal_.progress().flushed()});
    if (target < log.start() + (at_once ? 1 : env_.tuning.raft.snapshot_threshold)) {
        return;
    }
    // A snapshot holds every producer, so it must free more than it costs (Raft thesis 5.1.2).
    if (!at_once && records_.deleted_bytes() < 2 * log.snapshot().state.size()) {
        return;
    }
    raft::Snapshot snapshot = raft_.snapshot_at(target, records_.compact(log, target));
    wal_.compact(wal::Base{target, snapshot.term, false, raft::encode_snapshot(snapshot)});
    raft_.compact(std::move(snapshot));
    env_.report(FactKind::compacted, raft_.term(), target);
}

}  // namespace broker
