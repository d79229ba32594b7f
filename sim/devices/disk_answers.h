// DiskAnswers: what a disk has told the current process of its operations, where that still
// matters: for the bytes that a crash leaves, and for post-mortems.
#pragma once

#include "broker_core/env/disk.h"
#include "sim/devices/disk_operations.h"

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace brokersim {

struct DiskAnswers {
    struct ShortWrite {
        std::uint32_t inode;
        std::uint64_t end;  // of what was written
        std::uint64_t missing;
    };

    struct Read {
        std::string name;
        std::uint64_t offset;
        std::uint64_t end;
    };

    std::vector<ShortWrite> short_writes;            // whose rest the process has not written yet
    std::optional<DiskOperation::Kind> first_error;  // of a write or a sync, other than no space
    /// Inode and offset of the last write that found no space, until one there succeeds.
    std::optional<std::pair<std::uint32_t, std::uint64_t>> refused_write;
    bool last_is_log_sync = false;  // the last completion is that of a sync of a file of a log
    std::optional<Read> last_read;  // nothing: the last completion is not that of a read

    /// end: of the bytes that the write was to write.
    void note_write(const DiskOperation& write, std::uint64_t end, const broker::DiskDone& done) {
        std::erase_if(short_writes, [&](const ShortWrite& one) {
            return one.inode == write.inode && one.end >= write.offset && one.end < end;
        });
        if (done.outcome == broker::DiskOutcome::ok && done.missing > 0) {
            short_writes.push_back(ShortWrite{write.inode, end - done.missing, done.missing});
        }
        if (done.outcome == broker::DiskOutcome::no_space) {
            refused_write = {write.inode, write.offset};
        } else if (refused_write == std::pair{write.inode, write.offset}) {
            refused_write.reset();
        }
    }
};

}  // namespace brokersim
