// The write-ahead log of one partition: appends frames, syncs them in groups, and releases replies
// that depend on them (promises) once they are durable.
//
// Happy path: append() encodes the frame into the open group. The group closes when it is full or
// its window has passed, and is written with one write. After the write completed, a sync is
// submitted. Then the hard state records the end of the frames that were written before that sync.
// Once that is durable too, Progress::flushed() rises and their promises open. Promises on term and
// vote wait only for the hard state.
//
// Wal routes calls and completions to its parts. A part knows only parts that are listed above it.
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
//   Reads          reads of stored entries, and the scrub after a start
//   Bases          compaction, and the installation of a leader's snapshot
//   Space          a full disk
//   Boot           recovery, and the steps that make its result durable
//
// Failure modes: a write or sync error other than a full disk fails the log permanently: failed()
// stays true, no promise opens any more, and the node must stop. The same applies to a persistent
// read error. recovery.h decides what remains after a power loss.
#pragma once

#include "broker_core/wal/bases.h"
#include "broker_core/wal/boot.h"
#include "broker_core/wal/clean_mark.h"
#include "broker_core/wal/file_replacement.h"
#include "broker_core/wal/promises.h"
#include "broker_core/wal/reads.h"
#include "broker_core/wal/space.h"
#include "broker_core/wal/writer.h"

#include <cstdint>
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
    /// start (boot.h); foreign (recovery.h). In both cases the disk is left unchanged.
    Result<Booted> boot(std::uint64_t newest_bytes = UINT64_MAX);
    /// Whether everything that boot() recovered is durable.
    [[nodiscard]] bool open() const { return boot_.done(); }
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
    [[nodiscard]] bool compacting() const {
        return bases_.files().busy() || garbage_.is_removing();
    }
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
    [[nodiscard]] const Space& space() const { return space_; }
    /// Whether everything appended and stored is durable.
    [[nodiscard]] bool idle() const;
    /// Whether the log is short of space, and no operation on a new or removed file is in flight.
    [[nodiscard]] bool only_waits_for_space() const;

private:
    void submit_pending();
    void maybe_switch_segment();
    bool on_file_done(const DiskDone& done);
    void retry_rejected();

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
    Reads reads_{env_, writer_.positions(), segments_, outbox_};
    Bases bases_{env_, hard_state_, progress_, segments_, indexer_, garbage_};
    Space space_{env_, writer_, commit_, next_, garbage_};
    Boot boot_{env_, hard_state_, segments_, next_, garbage_};
    FileReplacement clean_mark_{clean_mark_name(env_.partition), env_.disk, env_.ops};
};

}  // namespace broker::wal
