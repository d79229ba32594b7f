// DiskSpec: the capacity, sector size and guarantees of a simulated disk.
#pragma once

#include "faults/disk_profile.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>

namespace brokersim {

/// How many files a broker may have open: three for each partition, as brokerd reserves them, and
/// some to spare. Real limits (RLIMIT_NOFILE) are higher, but a short run would not reach them with
/// a leak.
constexpr std::uint32_t open_files_for(std::size_t partitions) {
    return static_cast<std::uint32_t>(std::max<std::size_t>(128, 32 + 3 * partitions));
}

struct DiskSpec {
    DiskTraits traits;
    std::uint64_t capacity = 0;  // bytes, 0: no limit
    std::uint64_t sector = 512;  // the unit, in bytes, that a power loss keeps or loses
    std::uint32_t open_files = open_files_for(0);  // limit per process
    std::uint64_t reserve = 0;  // bytes beyond the capacity that the reserve file may take
    bool joins_syncs = false;   // whether it serves Disk::try_write_and_sync()
};

inline constexpr std::uint64_t smallest_sector = 512;  // bytes
/// Bytes of a page of the page cache.
inline constexpr std::uint64_t disk_page = 4096;

/// How many sectors or pages, each of `unit` bytes, a range of bytes touches.
constexpr std::uint64_t units_in(std::uint64_t unit, std::uint64_t offset, std::uint64_t length) {
    return length == 0 ? 0 : (offset + length - 1) / unit - offset / unit + 1;
}

}  // namespace brokersim
