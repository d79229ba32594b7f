// GroupCommit: writes each closed group of frames with one write, and syncs the written ones.
//
// A sync covers the groups whose writes had completed when it was submitted. They are durable once
// the hard state has recorded their end, too (hard_state.h). In mode `fsync` every
// group is synced at once; in `write_cache` after a time or a number of bytes; in `none` only on
// request and at the end of a segment. A group with a truncation is synced before any later group
// is written. If the disk can, a group that is alone is written and synced in one operation.
//
// A copy-on-write file system may have no space even for a write into allocated space. That write
// is retried as a whole, since a part of it may have happened. The file system may also find out
// only at the sync, and drop the pages: then every group that is not durable is written again.
// Where entries count as stored before their sync, their bytes are gone by then, and the log fails,
// as it does after any other error.
#pragma once

#include "broker_core/base/fifo.h"
#include "broker_core/wal/progress.h"
#include "broker_core/wal/segments.h"

#include <cstdint>
#include <vector>

namespace broker::wal {

/// Frames that reach the disk in one write.
struct Group {
    // Set by the writer.
    SegmentId segment;
    std::uint64_t offset = 0;  // of bytes[0] in its segment
    Bytes bytes;               // released once the entries count as stored
    LogEnd last;               // last valid entry of this or an earlier group
    WalPosition end;
    std::uint32_t frames = 0;
    bool truncates = false;

    // Set by GroupCommit.
    bool submitted = false;
    bool rejected = false;  // the disk had no space for the write: it is repeated
    bool dropped = false;   // a sync had no space: the write in flight proves nothing
    bool repeated = false;  // because of such a sync; the disk is full until one succeeds
    bool written = false;
    bool covered = false;                 // by a sync in flight
    std::uint64_t size_bytes = 0;         // of the write
    std::uint64_t hard_state_number = 0;  // durable before this group is written
    OpId write = {};                      // in flight; 0: not submitted, or completed
    Time written_at = {};
};

/// Counters of this incarnation, for dashboards.
struct WriteMetrics {
    std::uint64_t written_bytes = 0;
    std::uint64_t syncs = 0;
    Duration sync_time;  // from submission to completion, summed
    Duration sync_time_max;
};

class GroupCommit {
public:
    GroupCommit(const LogEnv& env, const Segments& segments, const NextSegments& next,
                HardStateFile& hard_state, Progress& progress)
        : env_{env},
          segments_{segments},
          next_{next},
          hard_state_{hard_state},
          progress_{progress} {}

    /// The boot made the log durable up to here.
    void start_at(WalPosition durable) { frontier_ = durable; }
    /// An empty buffer for the next group.
    Bytes take_buffer();
    void enqueue(Group&& group);
    /// Requests a sync up to this position, in every durability mode.
    void ask_for_sync(WalPosition end) { sync_asked_ = end; }
    /// Operations in flight no longer count for the entries after `kept`.
    void truncate(LogEnd kept);
    /// A base replaced the log: drops the waiting groups; those in flight count for no entry.
    void discard();

    /// These two require that groups() is not empty.
    /// is_awaited: a reply leaves once the writes complete, so they must not wait for a sync.
    void submit_writes(Time now, bool is_awaited);
    void maybe_sync(Time now);
    /// Returns whether the operation is the write or the sync of a group.
    bool on_disk_done(Time now, const DiskDone& done);
    /// Finishes the completed syncs whose end is durable in the hard state.
    void finish_syncs();
    void retry_rejected();

    /// Closed and not yet durable, in log order.
    [[nodiscard]] const Fifo<Group>& groups() const { return groups_; }
    /// The log is durable up to this position.
    [[nodiscard]] WalPosition frontier() const { return frontier_; }
    [[nodiscard]] bool is_writing() const { return writes_in_flight_ > 0; }
    [[nodiscard]] bool is_syncing() const { return !syncs_.empty(); }
    /// Whether the disk had no space for a write into allocated space, or for its sync.
    [[nodiscard]] bool lacks_space() const;
    [[nodiscard]] bool failed() const { return failed_; }
    /// When time alone makes a sync due.
    [[nodiscard]] Time deadline() const;
    [[nodiscard]] const WriteMetrics& metrics() const { return metrics_; }

private:
    struct Sync {
        OpId op;  // 0: it completed
        Time submitted_at;
        std::uint64_t groups;                 // counted from the front of groups_
        std::uint64_t hard_state_number = 0;  // of the slot that records its end
    };

    bool try_write_and_sync(Time now);
    void on_write_and_sync_done(Time now, const DiskDone& done);
    void write(Group& group, std::uint64_t from);
    void on_write_done(Time now, Group& group, const DiskDone& done);
    void mark_written(Time now, Group& group);
    void merge_written();
    [[nodiscard]] bool sync_due(Time now, const Group& oldest) const;
    void on_sync_done(Time now, std::vector<Sync>::iterator sync, DiskOutcome outcome);
    void on_sync_rejected();
    void mark_synced(std::uint64_t groups);
    void release_buffer(Bytes& bytes);

    const LogEnv& env_;
    const Segments& segments_;
    const NextSegments& next_;
    HardStateFile& hard_state_;
    Progress& progress_;
    Fifo<Group> groups_;  // Invariant: the submitted ones are a prefix, in the active segment.
    std::vector<Sync> syncs_;
    std::uint32_t writes_in_flight_ = 0;  // groups that are submitted and not written
    bool failed_ = false;
    WalPosition frontier_;
    WalPosition sync_asked_;
    Fifo<Bytes> buffers_;  // of finished groups, for reuse
    WriteMetrics metrics_;
};

}  // namespace broker::wal
