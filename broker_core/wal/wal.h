// The write-ahead log of one partition: appends frames, syncs them in groups, and releases replies
// that depend on them (promises) once they are durable.
//
// Happy path: append() encodes the frame into the open group. The group closes when it is full or
// its window has passed, and is written with one write. After the write completed, a sync is
// submitted. Then the hard state records the end of the frames that were written before that sync.
// Once that is durable too, Progress::flushed() rises and their promises open. Promises on term and
// vote wait only for the hard state.
//
// Wal orders the steps of these parts. A part knows only parts that are listed above it.
//
//   HardStateFile  term, vote, and the synced end of the log
//   Progress       how far the log is appended, written and synced; the proofs for Raft
//   Promises       the replies that wait for those two
//   Garbage        the files to be removed, and when
//   NextSegments   the segment files that are being created
//   Segments       the segments of the log; the last one receives the writes
//   Indexer        their indexes, with which a start skips all segments but the last
//   GroupCommit    the writes and syncs of closed groups
//   Writer         frames, their positions, and the open group
//
// Its other jobs have a source each: boot.cpp makes a recovered log durable, bases.cpp compacts it,
// reads.cpp reads it back, and space.cpp handles a full disk.
//
// Failure modes: a write or sync error other than a full disk fails the log permanently: failed()
// stays true, no promise opens any more, and the node must stop. The same applies to a persistent
// read error. recovery.h decides what remains after a power loss.
#pragma once

#include "broker_core/wal/base_file.h"
#include "broker_core/wal/clean_mark.h"
#include "broker_core/wal/file_replacement.h"
#include "broker_core/wal/indexer.h"
#include "broker_core/wal/log_reader.h"
#include "broker_core/wal/outbox.h"
#include "broker_core/wal/progress.h"
#include "broker_core/wal/promises.h"
#include "broker_core/wal/segments.h"
#include "broker_core/wal/writer.h"

#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

namespace broker::wal {

/// The result of booting, from which Raft starts once the log is open.
struct Booted {
    Base base;                            // index 0: none
    std::vector<RecoveredEntry> entries;  // after the base and `heads`
    HardState hard_state;
    RecoveryReport report;
    EntryHeads heads;  // of the oldest entries after the base; more can be added
};

struct Reading;

/// Reads the files of the partition and judges them by the table in boot.cpp; changes nothing on
/// the disk. The hard state of a damaged log has its new term and floor. For newest_bytes and the
/// errors, see Wal::boot().
Result<Reading> recover_partition(const LogEnv& env, std::uint64_t newest_bytes);

class Wal {
public:
    /// The references must outlive the log.
    Wal(const WalTuning& tuning, const DiskIdentity& identity, PartitionId partition, Disk& disk,
        OpIds& ops, Probes& probes);
    Wal(const Wal&) = delete;  // the parts refer to each other
    Wal& operator=(const Wal&) = delete;

    /// Reads the files of the partition and submits what makes the result durable: hard state and
    /// tail move to new files. No promise opens before open(). The result has about newest_bytes of
    /// complete payloads, and of older ones only the heads. Errors: damaged, if the log cannot
    /// start (boot.cpp); foreign (recovery.h). In both cases the disk is left unchanged.
    Result<Booted> boot(std::uint64_t newest_bytes = UINT64_MAX);
    /// Whether everything that boot() recovered is durable.
    [[nodiscard]] bool open() const { return boot_phase_ == BootPhase::done; }
    /// A write or sync failed, or a read failed persistently.
    [[nodiscard]] bool failed() const { return failed_; }

    /// Appends the entry after the last one. Requires open().
    void append(Time now, LogIndex index, Term term, bool control, ByteSpan payload);
    /// Removes every entry from `first` on, which must exist, and drops the promises on them. They
    /// no longer count as stored, whatever is in flight. kept_term: the term of the entry before
    /// `first`, 0 if there is none.
    void truncate(Time now, LogIndex first, Term kept_term);
    /// Writes a base that covers the log up to base.index, which must be flushed, and then removes
    /// the files that it makes obsolete. Requires !compacting().
    void compact(const Base& base);
    /// Also true while files are being removed: one may have the temporary name of a new base.
    [[nodiscard]] bool compacting() const { return base_files_.busy() || garbage_.is_removing(); }
    /// Replaces the whole log with an installed base and drops all promises on entries. The log is
    /// flushed up to base.index once the base is durable.
    void install(const Base& base);
    /// Stores term and vote; returns the number for Requirement. A new term drops the pending
    /// promises to peers: their messages belong to the old term.
    std::uint64_t store(const HardState& state);
    /// Holds the reply until its requirement is met; releases it at once if it already is.
    void promise(const Requirement& requirement, Sealed<Reply>&& reply);
    /// Drops all promises on entries. Output::dropped names the produce parts concerned.
    void drop_replies() { promises_.drop_after(LogIndex{}); }
    /// Closes the open group and requests a sync of the whole log. Idempotent.
    void flush();
    /// Requests a sync of everything now in the log once its group closes, in every durability
    /// mode.
    void ask_for_sync() { commit_.ask_for_sync(writer_.end()); }
    /// Starts to read entries from the files: at least the entry `first`, and as many following
    /// ones up to `last` as are in its segment and fit into max_bytes. Requires open() and that the
    /// entries are stored and after the base. Returns the number under which Output::read reports
    /// the result.
    std::uint64_t read(LogIndex first, LogIndex last, std::uint64_t max_bytes);
    /// Writes the clean-shutdown mark once everything is durable; returns whether the mark is
    /// durable, too. Nothing may be appended or stored afterwards.
    bool mark_clean();

    /// Returns whether the operation belongs to this log.
    bool on_disk_done(Time now, const DiskDone& done);
    /// Closes a group whose window has passed and submits pending operations. The node calls it
    /// once at the end of each step.
    void finish_step(Time now);
    [[nodiscard]] Time next_deadline() const;
    [[nodiscard]] Outbox& outbox() { return outbox_; }

    [[nodiscard]] const HardStateFile& hard_state() const { return hard_state_; }
    [[nodiscard]] const Progress& progress() const { return progress_; }
    [[nodiscard]] const Writer& writer() const { return writer_; }
    /// Whether everything appended and stored is durable.
    [[nodiscard]] bool idle() const;
    /// Whether the log is short of space, and no operation on a new or removed file is in flight.
    [[nodiscard]] bool only_waits_for_space() const;

    /// True from a rejected operation until all have succeeded, the last without the reserve.
    [[nodiscard]] bool is_short_of_space() const { return space_ == DiskSpace::lacking; }
    /// Whether this many entries with this many payload bytes fit into the space already allocated.
    /// Always true while the log is not short of space, or keeps files that new entries release.
    [[nodiscard]] bool has_room_for(std::uint64_t entries, std::uint64_t payload_bytes) const;
    /// Whether the reserve of the disk has space for them, and for those that wait already.
    [[nodiscard]] bool can_borrow_for(std::uint64_t entries, std::uint64_t payload_bytes) const;

private:
    struct Scrub {
        LogIndex next;
        LogIndex last;  // 0: no entries remain
        Time due;
        std::uint64_t read = 0;  // number of the read in flight; 0: none
    };

    struct Installing {
        Base base;
        std::uint64_t hard_state_number = 0;  // durable before the base is written
        bool submitted = false;
    };

    enum class BootPhase : std::uint8_t {
        closed,
        preparing_state,
        renaming_state,
        linking_state,
        renaming_segment,
        linking_segment,
        recording_segment,
        done,
    };

    void submit_pending();
    void maybe_switch_segment();
    bool on_file_done(const DiskDone& done);
    void retry_rejected();

    // boot.cpp
    /// Lists the garbage and starts to write the hard state. The caller then queues the segment
    /// with the tail.
    void begin_boot(const Reading& reading);
    /// Returns whether the operation belongs to the boot.
    bool on_boot_sync_done(const DiskDone& done);
    /// Takes the next step, after any completion. Requires !open().
    void advance_boot();
    void sync_for_boot();

    // bases.cpp
    void begin_install(const Base& base);
    /// Writes the installed base once nothing stands in its way. Requires installing().
    void maybe_write_installed();
    /// Removes the segments that the newest durable base covers, and the older bases.
    void remove_covered();
    /// Returns whether the operation belongs to a base.
    bool on_base_done(const DiskDone& done);
    /// Whether an installed base is not durable yet.
    [[nodiscard]] bool installing() const { return installing_.has_value(); }
    [[nodiscard]] bool base_covers_whole_log() const {
        return !durable_bases_.empty() && durable_bases_.back() == progress_.last_index();
    }
    void on_base_durable(LogIndex base);

    // reads.cpp
    /// Returns whether the operation is a read of this log.
    bool on_read_done(Time now, const DiskDone& done);
    /// Whether an entry is persistently unreadable, or a segment of the log has disappeared.
    [[nodiscard]] bool found_damage() const { return reader_.failed() || lost_segment_; }
    /// The start did not read the entries up to the end of this segment.
    void plan_scrub(SegmentId last_unread);
    /// The entries after `kept` have left the log.
    void limit_scrub(LogIndex kept);
    /// Submits the next read of the scrub, or ends it. Requires that scrub_deadline() has passed.
    void scrub();
    [[nodiscard]] Time scrub_deadline() const {
        return scrub_.last != LogIndex{} && scrub_.read == 0 ? scrub_.due : Time::never();
    }

    // space.cpp
    /// Whether it is time to allocate the spare file.
    [[nodiscard]] bool needs_spare() const {
        return !next_.spare() && (writer_.offset() >= next_.last_size_bytes() / 2 || borrowed_);
    }
    /// Decides after a completion whether the log is short of space. other_files: the verdict for
    /// all files but segments.
    void update_space(Time now, DiskSpace other_files);
    [[nodiscard]] Time reclaim_deadline() const {
        return reclaim_sync_ == OpId{} ? reclaim_at_ : Time::never();
    }
    /// Collects garbage and syncs the directory. Requires that reclaim_deadline() has passed.
    void reclaim(Time now);
    /// Returns whether the operation is that sync. The caller then retries the rejected operations.
    bool on_reclaim_done(const DiskDone& done);
    // Steps before such a retry.
    void borrow_for_waiting_frames();
    /// A new segment will replace the one that took space from the reserve.
    void end_loan() { borrowed_ = false; }
    /// Removes superseded segments and shrinks the new one: a small segment is enough to vote and
    /// to serve existing records.
    void make_room_for_boot();
    /// A small segment is also enough to remove the segments that a base has replaced.
    void shrink_segment_behind_base();

    LogEnv const env_;
    Time now_;  // of the event being handled
    bool failed_ = false;
    bool halted_ = false;  // failed, or about to once the read mark is gone (segment_index.h)
    Outbox outbox_;
    HardStateFile hard_state_{env_.partition, env_.identity, env_.disk, env_.ops, env_.probes};
    Progress progress_{env_.tuning.durability, outbox_};
    Promises promises_{progress_, hard_state_, outbox_};
    Garbage garbage_{env_};
    NextSegments next_{env_, garbage_};
    Segments segments_;
    Indexer indexer_{env_, segments_, garbage_};
    GroupCommit commit_{env_, segments_, next_, hard_state_, progress_};
    Writer writer_{env_, progress_, commit_, next_, indexer_};
    FileReplacement clean_mark_{clean_mark_name(env_.partition), env_.disk, env_.ops};

    // boot.cpp
    BootPhase boot_phase_ = BootPhase::closed;
    OpId boot_sync_;                        // in flight; 0: none
    std::vector<UnusedEnd> deferred_ends_;  // truncated once no hard state has their size
    std::uint64_t tail_slot_number_ = 0;    // of the slot that records the end of the tail

    // bases.cpp
    BaseFiles base_files_{env_.partition, env_.identity, env_.disk, env_.ops};
    std::vector<LogIndex> durable_bases_;  // on the disk, ascending; the last one is valid
    std::optional<Installing> installing_;

    // reads.cpp
    LogReader reader_{env_.partition, env_.disk, env_.ops, env_.probes};
    Scrub scrub_;
    bool lost_segment_ = false;

    // space.cpp
    DiskSpace space_ = DiskSpace::enough;
    bool borrowed_ = false;  // from the disk's reserve, and no segment has found free space since
    Time reclaim_at_ = Time::never();  // Invariant: never, unless is_short_of_space().
    OpId reclaim_sync_;                // in flight; 0: none
};

}  // namespace broker::wal
