// Reads entries back from the log files while the log is in use.
//
// The content is accepted only if it is the frame that was written: valid at its position,
// complete, and with the index and term that the log wrote there. A read may fail or return wrong
// data once although the media are intact, so it is retried a few times, each time from the media
// and not from the page cache, which would repeat the wrong data. If the error persists, the
// entry is damaged: a disk that lost acknowledged data cannot be trusted with any other, and the
// log fails. A read may also return less than requested; the rest is then read separately.
#pragma once

#include "broker_core/base/probes.h"
#include "broker_core/env/disk.h"
#include "broker_core/wal/places.h"
#include "broker_core/wal/recovery.h"

#include <cstdint>
#include <optional>
#include <vector>

namespace broker::wal {

/// The result of one read: consecutive entries, with payloads exactly as they were appended; none
/// if their segment was removed meanwhile.
struct EntriesRead {
    std::uint64_t number = 0;  // of LogReader::begin()
    std::vector<RecoveredEntry> entries;
};

class LogReader {
public:
    /// How often a range is read before a persistent error counts as damage.
    static constexpr std::uint32_t attempts_max = 3;

    /// The references must outlive the reader.
    LogReader(PartitionId partition, Disk& disk, OpIds& ops, Probes& probes)
        : partition_{partition}, disk_{disk}, ops_{ops}, probes_{probes} {}

    /// Submits a read of the entries from `first` on: entries of the same segment, up to `last`,
    /// whose frames have at most max_bytes in total, but at least one entry. `places` must hold
    /// first..last. Returns the number of the read.
    std::uint64_t begin(const FramePositions& places, LogIndex first, LogIndex last,
                        std::uint64_t max_bytes);
    /// Returns whether the operation belongs to this reader.
    bool on_disk_done(const DiskDone& done);
    /// An error persisted: see above.
    [[nodiscard]] bool failed() const { return failed_; }
    /// A segment that no longer exists. The caller knows whether it was removed on purpose.
    [[nodiscard]] std::optional<SegmentId> take_missing();
    /// The completed reads, in the order of completion.
    [[nodiscard]] std::vector<EntriesRead> take_done();

private:
    struct Reading {
        std::uint64_t number = 0;
        OpId op;  // in flight
        LogIndex first;
        std::vector<FramePosition> places;  // of `first` and its successors in one segment
        Bytes bytes;                        // received so far, from the first frame on
        std::uint32_t attempts = 0;
    };

    [[nodiscard]] static std::uint64_t wanted(const Reading& reading);
    void submit(Reading& reading);
    /// Returns nullopt if any frame differs from what was written.
    [[nodiscard]] static std::optional<std::vector<RecoveredEntry>> entries_of(
        const Reading& reading);
    /// Processes a completion. Returns whether the read is finished.
    bool take(Reading& reading, const DiskDone& done);

    PartitionId partition_;
    Disk& disk_;
    OpIds& ops_;
    Probes& probes_;
    std::uint64_t begun_ = 0;
    std::vector<Reading> readings_;  // in flight
    std::vector<EntriesRead> done_;
    std::optional<SegmentId> missing_;
    bool failed_ = false;
};

}  // namespace broker::wal
