// The write-ahead log of one partition: appends frames, syncs them in groups, and releases replies
// that depend on them (promises) once they are durable.
//
// Happy path: append() encodes the frame into the open group. The group closes when it is full or
// its window has passed, and is written with one write. After the write completed, a sync is
// submitted. Its completion raises flushed() and opens every promise whose frames were written
// before that sync was submitted. Promises on term and vote wait for the hard-state file in the
// same way.
//
// Durability: the above is mode `fsync`. In the other modes an entry counts as stored once it is
// written, and is synced later: in `write_cache` after a time or a number of bytes; in `none` only
// when a sync is needed (at the end of a segment, after a truncation, for ask_for_sync(), or for a
// promise that requires one). A power loss may then remove stored entries, always a suffix of the
// log, but never terms and votes. Each sync yields its own proof, so that Raft knows which entries
// survive a power loss.
//
// Rotation: a frame that does not fit closes the group and starts the next segment, whose header
// records where this one ends. The new file is written under a temporary name. It is renamed, and
// the directory synced, only when the old segment is completely synced; only then does it receive
// writes. With track_newest_segment, these also wait until the hard state names the segment.
//
// Truncation: the frame that truncates a conflicting suffix is synced before any frame after it is
// written. flushed() decreases at once, and no sync in flight can raise it again.
//
// Compaction: once a base that covers a prefix of the log is durable, segments entirely within that
// prefix are removed; a base that covers everything begins a new segment. Installation: a base from
// a leader replaces the whole log. Once its name is durable, the old log is void and a new chain of
// segments begins after the base.
//
// Reading: any entry that counts as stored can be read back from the files (log_reader.h).
//
// Starting: a start reads the last segment, and of the others only their indexes if there are any
// (segment_index.h).
//
// Full disk: the space of a segment is allocated before its first frame is written, and the space
// of the next segment while half of the current one is free. So only the creation of a file can
// fail for lack of space, and at that point there is still room for frames that a log must always
// accept (space.cpp). A clean stop gives back what it did not use, and a start what the incarnation
// before it left.
//
// Failure modes: any other write or sync error fails the log permanently: failed() stays true, no
// promise opens any more, and the node must stop. The same applies to a persistent read error.
// recovery.h decides what remains after a power loss.
#pragma once

#include "broker_core/base/fifo.h"
#include "broker_core/base/probes.h"
#include "broker_core/base/sealed.h"
#include "broker_core/base/tuning.h"
#include "broker_core/env/disk.h"
#include "broker_core/wal/clean_mark.h"
#include "broker_core/wal/file_replacement.h"
#include "broker_core/wal/fresh_file.h"
#include "broker_core/wal/hard_state.h"
#include "broker_core/wal/index_files.h"
#include "broker_core/wal/log_reader.h"
#include "broker_core/wal/promise.h"
#include "broker_core/wal/recovery.h"

#include <deque>
#include <optional>
#include <utility>
#include <vector>

namespace broker::wal {

struct FoundIndexes;

/// The result of booting, from which Raft starts once the log is open.
struct Booted {
    Base base;                            // index 0: none
    std::vector<RecoveredEntry> entries;  // after the base and `heads`
    HardState hard_state;
    RecoveryReport report;
    EntryHeads heads;  // of the oldest entries after the base; more can be added
};

class Wal {
public:
    /// The references must outlive the log.
    Wal(const WalTuning& tuning, const DiskIdentity& identity, PartitionId partition, Disk& disk,
        OpIds& ops, Probes& probes);

    /// Reads the files of the partition and submits what makes the result durable: hard state and
    /// tail move to new files. No promise opens before open(). The result has about newest_bytes of
    /// complete payloads, and of older ones only the heads. Errors: damaged, if the log cannot
    /// start (boot.cpp); foreign (recovery.h). In both cases the disk is left unchanged.
    Result<Booted> boot(std::uint64_t newest_bytes = UINT64_MAX);
    /// Whether everything that boot() recovered is durable.
    [[nodiscard]] bool open() const { return boot_phase_ == BootPhase::open; }
    /// A write or sync failed, or a read failed persistently.
    [[nodiscard]] bool failed() const { return failed_; }
    /// The number of incarnations on this disk that reached service, this one included.
    [[nodiscard]] std::uint32_t boots() const { return hard_state_.boots(); }

    /// Appends the entry last_index() + 1. Requires open().
    void append(Time now, LogIndex index, Term term, bool control, ByteSpan payload);
    /// Removes every entry from `first` on and drops the promises on them. Requires first <=
    /// last_index(). kept_term: the term of the entry before `first`, 0 if there is none.
    void truncate(Time now, LogIndex first, Term kept_term);
    /// Writes a base that covers the log up to base.index <= flushed(), and then removes the files
    /// that it makes obsolete. Requires !compacting().
    void compact(const Base& base);
    /// Also true while files are being removed: one may have the temporary name of a new base.
    [[nodiscard]] bool compacting() const { return bases_.busy() || !removals_.empty(); }
    /// Replaces the whole log with an installed base and drops all pending promises. flushed()
    /// reaches base.index once the base is durable.
    void install(const Base& base);
    /// Stores term and vote; returns the number for Requirement. A new term drops the pending
    /// promises to peers: their messages belong to the old term.
    std::uint64_t store(const HardState& state);
    /// Holds the reply until its requirement is met; releases it at once if it already is.
    void promise(const Requirement& requirement, Sealed<Reply>&& reply);
    /// Drops all promises that depend on entries. Output::dropped names the produce parts
    /// concerned.
    void drop_replies() { drop_promises(LogIndex{}); }
    /// Closes the open group and requests a sync of the whole log. Idempotent.
    void flush();
    /// Requests a sync of everything now in the log once its group closes, in every durability
    /// mode.
    void ask_for_sync() { sync_asked_ = cursor_.header.base + cursor_.offset; }

    /// Starts to read entries from the files: at least the entry `first`, and as many following
    /// ones up to `last` as are in its segment and fit into max_bytes. Requires open() and that the
    /// entries are after the base: first <= last <= stored(). Returns the number under which
    /// Output::read reports the result.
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

    [[nodiscard]] LogIndex last_index() const { return last_index_; }
    /// Every entry up to this one is durable. Decreases only by truncation.
    [[nodiscard]] LogIndex flushed() const { return flushed_; }
    /// Every entry up to this one counts as stored in the durability mode. Decreases only by
    /// truncation.
    [[nodiscard]] LogIndex stored() const {
        return tuning_.durability == Durability::fsync ? flushed_ : written_;
    }
    /// Whether the newest term and vote that the log was given are durable.
    [[nodiscard]] bool hard_state_durable() const {
        return hard_state_.durable_number() >= hard_state_.number();
    }
    /// Whether everything appended and stored is durable.
    [[nodiscard]] bool idle() const;
    /// The disk had no space for the next segment or another new file, and has none since, except
    /// in its reserve.
    [[nodiscard]] bool short_of_space() const { return short_of_space_; }
    /// Whether this many entries with this many payload bytes fit into the space already allocated.
    /// Always true while the log is not short of space, or keeps files that new entries release.
    [[nodiscard]] bool has_room_for(std::uint64_t entries, std::uint64_t payload_bytes) const;
    /// Whether the reserve of the disk has space for them, and for those that wait already.
    [[nodiscard]] bool can_borrow_for(std::uint64_t entries, std::uint64_t payload_bytes) const;
    /// Whether the log is short of space, and no operation on a new or removed file is in flight.
    [[nodiscard]] bool only_waits_for_space() const;
    /// The number of appended entries that do not count as stored yet.
    [[nodiscard]] std::uint64_t queued() const { return last_index_.value() - stored().value(); }
    /// Counters of this incarnation, for dashboards.
    struct Metrics {
        std::uint64_t written_bytes = 0;
        std::uint64_t syncs = 0;
        Duration sync_time;  // from submission to completion, summed
        Duration sync_time_max;
    };
    [[nodiscard]] const Metrics& metrics() const { return metrics_; }
    [[nodiscard]] bool has_open_group() const { return !open_group_.bytes.empty(); }

    /// Results since the last call, for the caller to process.
    struct Output {
        Fifo<Reply> opened;
        std::vector<ProducePart> dropped;  // their promises never open: entries truncated
        std::optional<DurableLog> stored;
        std::optional<DurableLog> synced;  // in the modes where it differs from `stored`
        std::optional<DurableVote> vote;
        std::vector<EntriesRead> read;

        [[nodiscard]] bool empty() const {
            return opened.empty() && dropped.empty() && !stored && !synced && !vote && read.empty();
        }
        void clear() {
            opened.clear();
            dropped.clear();
            stored.reset();
            synced.reset();
            vote.reset();
            read.clear();
        }
    };
    [[nodiscard]] bool has_output() const { return has_output_; }
    /// For a caller that processes the output in place. It calls clear_output() before it changes
    /// the log in any other way.
    [[nodiscard]] Output& output() { return output_; }
    void clear_output() {
        output_.clear();
        has_output_ = false;
    }
    /// Swaps the output into `into`, which must be empty; both keep their capacity. Returns false
    /// if there is no output, as after most steps.
    bool take(Output& into);

private:
    /// Frames that are written to the disk in one write. Closed groups wait in log order.
    struct Group {
        SegmentId segment;
        std::uint64_t offset = 0;      // of bytes[0] in its segment
        std::uint64_t last_frame = 0;  // offset of the last frame within bytes
        Bytes bytes;
        LogIndex last_index;  // last valid entry of this or an earlier group; truncation lowers it
        Term last_term;
        WalPosition end;
        std::uint32_t frames = 0;
        std::uint64_t size_bytes = 0;  // of the write; `bytes` go once the entries count as stored
        Time opened_at;
        Time written_at;
        bool cut = false;                     // holds a truncation: later groups wait for its sync
        std::uint64_t hard_state_number = 0;  // durable before this group is written
        OpId write;                           // in flight; 0: not submitted, or completed
        bool submitted = false;
        bool rejected = false;  // the disk had no space for the write: it is repeated
        bool dropped = false;   // a sync had no space: the write in flight proves nothing
        bool repeated = false;  // because of such a sync; the disk is full until one succeeds
        bool written = false;
        bool covered = false;  // by a sync in flight
    };
    struct SyncInFlight {
        OpId op;  // 0: it completed
        Time submitted_at;
        std::uint64_t groups;          // counted from the front of groups_
        std::uint64_t end_number = 0;  // of store_end()
    };
    struct Pending {
        Pending(const Requirement& needed, Sealed<Reply>&& sealed)
            : requirement{needed}, reply{std::move(sealed)} {}

        Requirement requirement;
        Sealed<Reply> reply;
    };
    /// The position of the next frame.
    struct Cursor {
        SegmentHeader header;
        std::uint64_t size = 0;    // the maximum size of this segment in bytes
        std::uint64_t offset = 0;  // end of the last frame
        std::uint32_t chain = 0;
    };
    /// A segment being created. The one that receives writes is current_.
    struct SegmentFile {
        SegmentId id;
        FreshFile file;
        OpId directory_sync;  // in flight
        bool linked = false;  // its name is durable
        LogIndex first_index;
        // The base that covers all before this segment, and lets it go. An installed one must be
        // durable first. 0: none
        LogIndex behind_base;
        std::uint64_t length = 0;             // of its content, once it has a successor
        std::uint64_t hard_state_number = 0;  // that names it: durable before it receives writes
    };
    struct Removal {
        OpId op;
        std::string name;
    };
    /// An installed base being written.
    struct Installing {
        Base base;
        std::uint64_t hard_state_number = 0;  // durable before it is written
        bool submitted = false;
    };
    /// The end of the log before a frame, for the header of a segment that starts with that frame.
    /// For a truncation it is the end before it, since a power loss may remove the truncation but
    /// keep the segment.
    struct End {
        LogIndex index;
        Term term;
    };
    enum class BootPhase : std::uint8_t {
        closed,
        preparing_state,
        renaming_state,
        linking_state,
        renaming_segment,
        linking_segment,
        recording_end,
        open,
    };

    /// The index of a segment that has no more frames to come, until all of them are synced.
    struct SealedIndex {
        SegmentId segment;
        PagedList<std::byte> content;
    };
    /// Entries that a start took from indexes and that were not read since.
    struct Unread {
        LogIndex next;
        LogIndex last;  // 0: there are none
        Time due;
        std::uint64_t read = 0;  // in flight; 0: none
    };

    std::uint64_t segment_size_for(std::uint64_t payload) const;
    SegmentFile make_segment(const SegmentHeader& header, std::uint64_t size, ByteSpan content);
    void begin_next_segment(std::uint64_t payload, End before);
    // space.cpp
    void reserve_next_segment();
    void give_back_space();
    bool recycle_segment(const std::string& old);
    template <class Action>
    void for_new_files(Action action);
    void note_space(DiskOutcome outcome);
    /// Whether the disk had no space for a write into allocated space, or for its sync.
    [[nodiscard]] bool has_rejected_write() const;
    void on_sync_rejected();
    void retry_rejected_writes();
    void ask_for_space();
    void remove_unfinished_segments();
    void remove_segments_outside_chain();
    void on_directory_freed(DiskOutcome outcome);
    [[nodiscard]] std::uint64_t least_size_of(const SegmentFile& next) const;
    [[nodiscard]] std::uint64_t lacking_bytes() const;
    void borrow_space();
    void retire_replaced_segment();
    void encode(Time now, std::uint16_t flags, LogIndex index, Term term, End before,
                ByteSpan payload);
    [[nodiscard]] bool group_due() const;
    void close_group();
    void pump();
    void submit_writes();
    [[nodiscard]] bool sync_due(const Group& first);
    void submit_syncs();
    void merge_written();
    void recycle(Bytes& bytes);
    void on_read_done();
    // Each handles a completion if it is of the kind named, and returns whether it is.
    bool is_of_small_files(const DiskDone& done);
    bool is_of_segment_files(const DiskDone& done);
    bool on_segment_file_done(SegmentFile& segment, const DiskDone& done);
    /// Closes the segments of a replaced log that have no operation in flight.
    void close_abandoned();
    void remove_orphans();
    bool is_of_directory(const DiskDone& done);
    bool is_of_removal(const DiskDone& done);
    bool is_of_reader(const DiskDone& done);
    bool is_of_sync(const DiskDone& done);
    bool is_of_write(const DiskDone& done);
    void advance_rotation();
    void use_next_segment();
    void give_back_unused(const std::vector<UnusedEnd>& unused,
                          std::optional<NewestSegment>& newest);
    void truncate_unused(const UnusedEnd& segment);
    void sort_stale_segments(const RecoveredLog& log, bool under_repair);
    void advance_boot();
    void begin_service();
    void sync_boot_directory();
    // indexing.cpp
    void take_indexes(FoundIndexes& found, const RecoveredLog& log);
    void write_boot_indexes();
    void begin_index(ByteSpan header);
    void seal_index();
    void write_index_of(SegmentId sealed);
    void write_last_index();
    void note_written_indexes();
    void remove_index(const LinkedSegment& segment);
    // log_check.cpp
    void check_unread();
    [[nodiscard]] bool is_of_check(const EntriesRead& read);
    void forget_unread_from(LogIndex first);
    void fail_for_damage();
    /// No promise opens and nothing is written any more.
    [[nodiscard]] bool halted() const { return failed_ || indexes_.withdrawing(); }
    void submit_base();
    void begin_segment_behind_base();
    void on_base_durable(LogIndex base);
    void remove_before_base();
    void remove_set_aside();
    void remove(const std::string& name);
    void drop_promises(LogIndex kept);
    /// The write was cut short: writes its last `missing` bytes again.
    void write_rest(Group& group, std::uint64_t missing);
    void on_write_done(Group& group);
    /// If hard-state slots record how far the log is synced, submits the new end to the hard state
    /// and returns its number there; else 0.
    std::uint64_t store_end(const SyncInFlight& completed);
    /// Finishes the syncs that have completed and whose synced end, if recorded, is durable.
    void finish_syncs();
    void on_sync_done(std::uint64_t groups);
    void raise_stored(LogIndex index, Term term, Survives survives);
    [[nodiscard]] bool met(const Requirement& requirement) const;
    void open_promises();
    /// The output, for a function that adds to it.
    Output& report() {
        has_output_ = true;
        return output_;
    }

    WalTuning tuning_;
    DiskIdentity identity_;
    PartitionId partition_;
    Disk& disk_;
    OpIds& ops_;
    Probes& probes_;
    HardStateFile hard_state_;
    BaseFiles bases_;

    BootPhase boot_phase_ = BootPhase::closed;
    OpId boot_directory_sync_;
    bool boot_directory_synced_ = false;
    std::vector<std::string> stale_;
    std::vector<std::string> outside_chain_;  // those of them that the recovered log does not need
    /// Segments that are no longer part of a damaged log, but may be the only copy of their
    /// entries.
    std::vector<std::string> set_aside_;
    std::vector<Removal> removals_;
    std::vector<std::string> unremoved_;      // their removal failed
    std::vector<OpId> truncations_;           // that give back unused space
    std::vector<UnusedEnd> deferred_unused_;  // truncated once the new hard state is durable
    // Removed before the log opens: a clean-shutdown mark, and damaged bases.
    std::vector<std::string> obsolete_files_;
    std::vector<OpId> boot_removals_;
    std::uint64_t boot_end_number_ = 0;  // number of the recovered log's end in the hard state
    FileReplacement clean_mark_;
    LogReader reader_;
    FramePositions places_;
    bool indexing_ = false;
    IndexBuilder index_;  // of the segment that frames are appended to
    std::deque<SealedIndex> sealed_indexes_;
    IndexFiles indexes_;
    Unread unread_;

    Cursor cursor_;
    std::optional<SegmentFile> current_;  // receives writes
    std::deque<SegmentFile> next_;        // being created, in log order
    /// The file of the segment after these: space allocated, no content yet.
    std::optional<FreshFile> reserved_;
    bool short_of_space_ = false;
    bool borrowed_ = false;  // from the disk's reserve, and no segment has found free space since
    Time ask_for_space_at_ = Time::never();
    OpId freeing_sync_;   // of the directory, so that removed files release their space
    Group open_group_;    // collects frames
    Fifo<Group> groups_;  // closed, not yet durable
    std::uint32_t last_group_frames_ = 0;  // of the group that closed last
    std::vector<SyncInFlight> syncs_;
    std::uint32_t writes_in_flight_ = 0;
    std::vector<LinkedSegment> linked_;   // with durable names, in log order
    std::vector<SegmentFile> abandoned_;  // segments started for a log that was replaced
    std::vector<std::string> orphans_;    // their files, which go once the new log is durable
    std::optional<Installing> installing_;
    std::vector<LogIndex> base_files_;  // on the disk, ascending; the last one is valid
    Fifo<Bytes> spare_;                 // buffers of finished groups, for reuse

    Generation generation_;  // incremented by each truncation and install
    // Invariant: flushed_ <= written_ <= last_index_.
    LogIndex last_index_;
    Term last_term_;
    LogIndex written_;
    LogIndex flushed_;
    WalPosition frontier_;    // log position known durable
    WalPosition sync_asked_;  // a sync up to here was requested, in any mode
    bool failed_ = false;
    Time now_;  // of the event being handled

    Fifo<Pending> pending_;
    bool promises_may_open_ = false;
    Metrics metrics_;
    Output output_;
    bool has_output_ = false;  // Invariant: equals !output_.empty(), which every step would ask.
};

}  // namespace broker::wal
