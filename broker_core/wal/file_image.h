// FileImage: the content of a file as read once, and its unreadable sectors.
//
// An unreadable sector is neither the end of a file nor a reason to give up the rest: disks lose
// single sectors, usually close to each other (Bairavasundaram et al., SIGMETRICS'07). So reading
// continues after them, and the decoder of the file can tell where they are: they may have held
// acknowledged data.
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/base/result.h"
#include "broker_core/env/disk.h"

#include <cstdint>
#include <string>
#include <vector>

namespace broker::wal {

struct FileImage {
    /// Bytes [begin, end) that could not be read; `bytes` has zeros there.
    struct Hole {
        std::uint64_t begin = 0;
        std::uint64_t end = 0;

        friend bool operator==(const Hole&, const Hole&) = default;
    };

    std::string name;
    Bytes bytes;
    std::vector<Hole> holes = {};  // ascending, not adjacent
    /// More bytes of the file, which take no space and read as zeros. They may have been written:
    /// compressing file systems and sparse copies store no blocks of zeros.
    std::uint64_t unwritten_bytes = 0;

    /// Appends the first `count` of the unwritten bytes to `bytes`.
    void add_unwritten(std::uint64_t count);

    /// Whether all of [begin, end) was read.
    [[nodiscard]] bool was_read(std::uint64_t begin, std::uint64_t end) const;
};

/// The maximum number of unreadable sectors in one file. With more, the disk itself is at fault.
inline constexpr std::uint64_t lost_sectors_max = 64;

/// Reads a whole file and skips unreadable sectors. If the last sector is unreadable, the file may
/// seem longer than it is, by less than a sector. Errors: not_found; io_error if the file is
/// entirely unreadable or has more unreadable sectors than lost_sectors_max.
Result<FileImage> read_image(Disk& disk, const std::string& name);
/// The same without the unwritten end, which may be most of a segment: for scan_segment().
Result<FileImage> read_written(Disk& disk, const std::string& name);

}  // namespace broker::wal
