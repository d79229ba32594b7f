// DiskAnswers: the completions that a disk has reported to the current process, as far as crash
// handling and post-mortems need them.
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
        std::uint64_t end;  // file offset after the last byte written
        std::uint64_t missing;
    };

    std::vector<ShortWrite> short_writes;            // those that the process has not completed yet
    std::optional<DiskOperation::Kind> first_error;  // the first write or sync with an I/O error
    /// Inode and offset of the last write that failed for lack of space, until it is retried.
    std::optional<std::pair<std::uint32_t, std::uint64_t>> refused_write;

    /// end: the file offset at which the complete write would have ended.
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
