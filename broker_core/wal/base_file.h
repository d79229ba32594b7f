// The base of a log: the snapshot that replaces all entries before the first one in the log, as a
// file.
//
// A base is written under a temporary name, synced and renamed, and its name is synced. Only then
// may the segments before it be removed. A base from compaction replaces a prefix of the local log,
// which holds the base's last entry. An installed base came from a leader and replaces a log that
// does not hold it. So a log that lacks the last entry of a compaction base has lost entries, while
// a log that lacks that of an installed base is obsolete.
#pragma once

#include "broker_core/env/disk.h"
#include "broker_core/wal/fresh_file.h"
#include "broker_core/wal/hard_state.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace broker::wal {

struct Base {
    LogIndex index;  // the last entry that it covers; 0: no base, the log begins with entry 1
    Term term;       // of that entry
    bool installed = false;
    Bytes snapshot;
};

/// "p3-000000000000002a.base": partition 3, the log begins after entry 42.
std::string base_name(PartitionId partition, LogIndex index);

/// {magic u64, version u16, installed u8, cluster u64, node u32, disk u64, partition u32, index
/// u64, term u64, length u32, snapshot, crc32c u32}, little endian.
Bytes encode_base(const Base& base, const DiskIdentity& identity, PartitionId partition);
/// Whether the checksum is valid.
bool is_whole_base(ByteSpan bytes);
/// Errors: damaged (only a complete file is ever renamed to this name); foreign.
Result<Base> decode_base(ByteSpan bytes, const DiskIdentity& identity, PartitionId partition);

/// Writes the bases of one partition and reports when each is durable.
class BaseFiles {
public:
    BaseFiles(PartitionId partition, const DiskIdentity& identity, Disk& disk, OpIds& ops)
        : partition_{partition}, identity_{identity}, disk_{disk}, ops_{ops} {}

    void write(const Base& base);
    /// Each of them holds an open file.
    [[nodiscard]] std::size_t files_in_flight() const { return jobs_.size(); }
    /// Returns whether the operation belongs to one of these files.
    bool on_disk_done(const DiskDone& done);
    /// The newest base that became durable since the last call.
    std::optional<LogIndex> take_durable();
    [[nodiscard]] bool busy() const { return !jobs_.empty(); }
    [[nodiscard]] bool has_operation_in_flight() const;
    [[nodiscard]] bool failed() const { return failed_; }
    /// See FreshFile.
    [[nodiscard]] bool lacks_space() const;
    void retry_rejected();

private:
    struct Job {
        LogIndex index;
        FreshFile file;
        OpId directory_sync;
    };

    PartitionId partition_;
    DiskIdentity identity_;
    Disk& disk_;
    OpIds& ops_;
    std::vector<Job> jobs_;  // in the order of writing
    std::optional<LogIndex> durable_;
    bool failed_ = false;
};

}  // namespace broker::wal
