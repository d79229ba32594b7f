// Writes the segment indexes of one partition and their mark, one file at a time, in the
// background.
//
// None of them is needed: a file for which the disk has no space is given up.
#pragma once

#include "broker_core/env/disk.h"
#include "broker_core/wal/fresh_file.h"
#include "broker_core/wal/segment_index.h"

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <vector>

namespace broker::wal {

class IndexFiles {
public:
    IndexFiles(PartitionId partition, const DiskIdentity& identity, Disk& disk, OpIds& ops)
        : partition_{partition}, identity_{identity}, disk_{disk}, ops_{ops} {}

    /// The disk has the read mark of this start of the machine.
    void found_mark() { marked_ = true; }
    /// Writes the mark, unless the disk has it. Requires that no damage is known.
    void write_mark();
    /// Writes an index, and the mark. The segment must be completely synced.
    void write(SegmentId segment, PagedList<std::byte> content);
    /// The segment was removed: a file that is not written yet is not needed.
    void forget(SegmentId segment);
    /// Removes the mark, so that the next start reads the whole log. Nothing is written any more.
    void withdraw();
    /// Whether a rename is in flight. No other operation may remove the file meanwhile.
    [[nodiscard]] bool is_renaming() const { return file_ && file_->is_renaming(); }
    [[nodiscard]] bool withdrawing() const { return withdrawing_; }
    /// Whether withdraw() was called and the mark is gone.
    [[nodiscard]] bool withdrawn() const { return withdrawing_ && !busy() && !marked_; }

    /// Returns whether the operation belongs to one of these files.
    bool on_disk_done(const DiskDone& done);
    /// The indexes that were completed since the last call.
    [[nodiscard]] std::vector<SegmentId> take_written();
    [[nodiscard]] bool busy() const { return file_ || removal_ != OpId{} || !jobs_.empty(); }
    [[nodiscard]] bool failed() const { return failed_; }

private:
    struct Job {
        SegmentId segment;  // 0: the mark
        std::string name;
        PagedList<std::byte> content;
    };

    void next();
    void remove(const std::string& name);
    [[nodiscard]] bool writes_mark() const;
    /// Submits the next part of the content, so that memory holds one at a time.
    void write_part();
    void on_file_done();

    PartitionId partition_;
    DiskIdentity identity_;
    Disk& disk_;
    OpIds& ops_;
    std::deque<Job> jobs_;  // the first one is in work if file_ exists
    std::optional<FreshFile> file_;
    std::size_t submitted_ = 0;  // bytes of its content
    OpId removal_;
    std::vector<SegmentId> written_;
    bool marked_ = false;
    bool removing_mark_ = false;
    bool withdrawing_ = false;
    bool failed_ = false;
};

}  // namespace broker::wal
