// DiskLog: the log of one replica, folded from its files on one disk.
//
// There are two folds: the log as written, in the page cache, which survives a crash of the
// process; and the log as durable, which survives a power loss. Each continues frame by frame as
// bytes arrive, so the cost is linear in the bytes and independent of the length of the log.
#pragma once

#include "sim/oracle/disk/folded_log.h"
#include "sim/oracle/disk/replica_files.h"

#include <cstdint>
#include <functional>

namespace brokersim {

using broker::PartitionId;

/// The committed log of a partition up to an entry, fewer entries if fewer are committed: what a
/// base stands for.
using CommittedLinks = std::function<FoldedLog(PartitionId, LogIndex, Term)>;

struct Folds {
    bool written = true;
    bool durable = true;
};

/// durably: as a power loss would leave the files; else as a crash of the process would.
class DiskLog {
public:
    /// committed: must outlive the log; it may be empty. empty: both folds begin as its copies.
    DiskLog(PartitionId partition, const CommittedLinks& committed, const FoldedLog& empty)
        : partition_{partition}, committed_{&committed}, written_{empty}, durable_{empty} {}

    [[nodiscard]] const FoldedLog& written() const { return written_.log; }
    [[nodiscard]] const FoldedLog& durable() const { return durable_.log; }
    [[nodiscard]] const ReplicaFiles& files() const { return files_; }
    [[nodiscard]] ReplicaFiles& files() { return files_; }
    /// The entry at the end of the newest base is another one in the log, or is missing there:
    /// after a power loss, if the disk had lied about syncs.
    [[nodiscard]] bool contradicts_base() const;

    /// Adds a segment in its place by id, and removes a former one with that id.
    Segment& insert(Segment fresh);
    /// A file got its final name. Returns the folds that must begin again for that.
    [[nodiscard]] Folds link(Segment& segment, bool durably);
    void link(BaseFile& base, bool durably);
    void unlink_segment(SegmentId id, bool durably);
    /// Returns whether the log must be folded again for that.
    [[nodiscard]] bool unlink_base(LogIndex index, bool durably);
    /// The segment's file has this older content in the page cache again.
    void revert(Segment& segment, ByteSpan content);
    /// All is unknown until the surviving files were read.
    void lose_power();
    /// The files are what the power loss left.
    void recover();

    /// Continues a fold with what the files have got.
    void advance(bool durably) { advance(durably ? durable_ : written_, durably); }
    /// Folds these logs again, from the start.
    void refold(Folds folds = {});

    void spill(SpillFile& file) const;

private:
    /// How far a fold has come: all of the segments before `segment`, and `frames` of it.
    struct Fold {
        FoldedLog log;
        std::size_t segment = 0;
        std::size_t frames = 0;

        void restart_at(std::size_t first_segment) {
            log.clear();
            segment = first_segment;
            frames = 0;
        }
    };

    /// Erases a segment that both folds have passed. Removals complete in any order, so those far
    /// from the front are erased in batches.
    void discard(std::size_t place);
    void advance(Fold& fold, bool durably) const;
    void refold(Fold& fold, bool durably) const;
    [[nodiscard]] bool meets(const BaseFile& base, const Fold& fold, bool durably) const;
    /// Begins with the entries up to `last` of the history that `base` stands for.
    void begin_with_base(Fold& fold, const BaseFile& base, LogIndex last,
                         std::size_t segment) const;

    PartitionId partition_;
    const CommittedLinks* committed_;
    ReplicaFiles files_;
    Fold written_;
    Fold durable_;
    std::size_t discarded_ = 0;  // since the last batch
};

}  // namespace brokersim
