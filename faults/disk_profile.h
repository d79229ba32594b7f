// Disk profiles: the kinds of disks and file systems that a log can distinguish.
//
//   profile        one page fails in a sync     cache after it   names             else
//   strict         error at once; poisoned      new bytes        need sync_dir     sizes apart
//   ext4_ordered   error at once; poisoned      new bytes        synced with file  data before size
//   xfs            error at once; poisoned      new bytes        synced with file  data before size
//   ext4_data      ok, error at the NEXT sync   new bytes        synced with file
//   btrfs          error; all of it is undone   old bytes, size  synced with file  copy on write
//   odirect_dsync  (writes need no sync)                         need sync_dir     no page cache
//   nopsow         as strict                                     need sync_dir     torn: garbage
//   liar           as strict                                     need sync_dir     every sync lies
//   slow           as strict                                     need sync_dir     ten times slower
//   full           as strict                                     need sync_dir     little space
//
// Poisoned: the page counts as clean but is not on the media, so no later sync writes it; reads
// return it until power is lost. Where names are synced with their file, a sync also makes earlier
// name operations durable, in order, as a journal would.
//
// Source: Rebello et al., "Can Applications Recover from fsync Failures?", ATC'20, table 2;
// PostgreSQL's fsync errors (2018); SQLite, "Powersafe Overwrite".
#pragma once

#include <cstdint>

namespace brokersim {

enum class DiskProfile : std::uint8_t {
    strict,  // the weakest guarantees that POSIX allows
    ext4_ordered,
    xfs,
    ext4_data,
    btrfs,
    odirect_dsync,
    nopsow,  // no power-safe overwrite
    liar,
    slow,
    full,
};

/// What happens to pages that a sync failed to write.
enum class SyncFailure : std::uint8_t {
    poisons,     // the error is reported, and the pages count as clean
    late,        // the pages count as clean, and the next sync of the file reports the error
    rolls_back,  // the error is reported, and everything that the sync covered is undone
};

struct DiskTraits {
    DiskProfile profile = DiskProfile::strict;
    SyncFailure sync_failure = SyncFailure::poisons;
    bool sync_commits_names = false;
    bool data_before_size = false;  // a file never extends beyond data that survived a power loss
    bool write_through = false;     // a write is durable when it completes
    bool atomic_sectors = true;     // a torn write corrupts nothing but its own bytes
    bool syncs_lie = false;
    bool copy_on_write = false;  // a full disk also rejects writes and syncs of allocated space
    std::int64_t slowness = 1;   // operations take this many times as long
};

constexpr DiskTraits traits_of(DiskProfile profile) {
    DiskTraits traits;
    traits.profile = profile;
    switch (profile) {
        case DiskProfile::ext4_ordered:
        case DiskProfile::xfs:
            traits.sync_commits_names = true;
            traits.data_before_size = true;
            break;
        case DiskProfile::ext4_data:
            traits.sync_failure = SyncFailure::late;
            traits.sync_commits_names = true;
            break;
        case DiskProfile::btrfs:
            traits.sync_failure = SyncFailure::rolls_back;
            traits.copy_on_write = true;
            traits.sync_commits_names = true;
            break;
        case DiskProfile::odirect_dsync:
            traits.write_through = true;
            break;
        case DiskProfile::nopsow:
            traits.atomic_sectors = false;
            break;
        case DiskProfile::liar:
            traits.syncs_lie = true;
            break;
        case DiskProfile::slow:
            traits.slowness = 10;
            break;
        case DiskProfile::strict:
        case DiskProfile::full:
            break;
    }
    return traits;
}

}  // namespace brokersim
