// PowerLoss: which changes of files survive a power loss of a simulated disk, and which bytes that
// syncs had reported as durable do not.
//
// A random subset of the unsynced sectors survives, and one sector may be torn. Of the bytes that
// syncs lied about, a random part reverts to the old content of the media.
#pragma once

#include "broker_core/base/random.h"
#include "sim/devices/disk_files.h"
#include "sim/devices/disk_spec.h"

#include <cstdint>
#include <map>

namespace brokersim {

/// The pattern in which unsynced changes survive, chosen once per power loss. A coin flip for each
/// sector would hardly ever produce patterns such as "all but one".
enum class SurvivalShape : std::uint8_t {
    drop_all,
    keep_all,
    prefix,       // the oldest n sectors
    suffix_only,  // the newest n sectors: later data survives, earlier data does not
    all_but_one,
    only_one,
    random_subset,
    // The shapes below are never chosen at random; they serve callers that try every shape.
    first_torn,  // only half of the first sector survives
    last_torn,   // everything survives but half of the last sector
};

/// Whether the unit with this number survives in a prefix, a suffix, all but one or only one. at:
/// the first unit after the prefix, the first of the suffix, or the one.
constexpr bool is_in_shape(SurvivalShape shape, std::uint64_t at, std::uint64_t unit) {
    return shape == SurvivalShape::prefix ? unit < at
           : shape == SurvivalShape::suffix_only
               ? unit >= at
               : (unit == at) == (shape == SurvivalShape::only_one);
}

/// The largest size with which a file can survive. With data_before_size, the journal commits a
/// size only after the data up to that size. first_lost: the offset of the first byte that is lost.
constexpr std::uint64_t size_max(const DiskSpec& spec, std::uint64_t old_size,
                                 std::uint64_t first_lost) {
    return spec.traits.data_before_size ? std::max(old_size, first_lost) : UINT64_MAX;
}

/// Garbage for a range of a file. Each byte depends only on the seed and on its offset.
Bytes noise(std::uint64_t seed, std::uint64_t begin, std::uint64_t end);

/// Whether a power loss may destroy bytes that a sync reported as durable: those that the sync lied
/// about, and, on disks without atomic sectors, those that share a sector with a torn write.
enum class LieFate : std::uint8_t { come_true, lost };

/// The effects of one process crash or power loss on a disk.
struct CrashReport {
    std::uint64_t uncovered_bytes = 0;  // unsynced bytes, completed or in flight
    std::uint64_t lost_bytes = 0;       // unsynced bytes that did not survive
    std::uint64_t names_lost = 0;       // changes of names that did not survive
    bool torn = false;                  // a sector survived in part
    bool garbage = false;               // the rest of the torn sector holds random bytes
    bool old_blocks = false;            // a file may show what its blocks held before
    bool lies_lost = false;             // bytes that a sync had reported as durable are gone
    SurvivalShape shape = SurvivalShape::drop_all;
};

class PowerLoss {
public:
    /// crash_random: see OperationRunner.
    PowerLoss(std::uint64_t seed, std::uint32_t node, const DiskSpec& spec,
              broker::Random& crash_random);

    /// Applies the changes that survive to the durable bytes of their files.
    void keep_changes(FileContents& contents, SurvivalShape shape, LieFate lies,
                      CrashReport& report);
    /// Reverts a random part of the bytes that syncs lied about, at least one sector, to the old
    /// content of the media. Skips files without a name.
    void expose_lies(DiskFiles& files, DiskFaults& faults, CrashReport& report);

private:
    /// The random choices of one power loss. A unit is one sector of an unsynced write, or one
    /// change of a file size.
    struct Draws {
        SurvivalShape shape = SurvivalShape::drop_all;
        std::uint64_t units = 0;
        std::uint64_t cut = 0;         // prefix, suffix_only: the first unit of the suffix
        std::uint64_t single = 0;      // all_but_one, only_one
        bool whole_writes = false;     // random_subset: whole writes survive, not single sectors
        bool tears = false;            // one sector survives in part
        std::uint64_t torn_unit = 0;   // the unit that is torn
        std::uint64_t torn_at = 0;     // how many of its bytes are new; unused for torn shapes
        bool leaves_garbage = false;   // random bytes follow the tear
        bool shears = false;           // the rest of the torn page keeps its old bytes
        bool keeps_size = false;       // files that had grown keep their new size
        std::uint64_t old_blocks = 0;  // random value that selects the content of unwritten blocks

        /// Whether the survival shape itself fixes where a sector is torn.
        [[nodiscard]] bool has_torn_shape() const { return shape >= SurvivalShape::first_torn; }
        /// Whether the survival shape orders the unsynced sectors and size changes by completion
        /// time, and not file by file.
        [[nodiscard]] bool is_by_time() const {
            return shape == SurvivalShape::prefix || shape == SurvivalShape::suffix_only;
        }
    };
    /// One unsynced write that a power loss hits, with its context.
    struct Struck {
        const FileChange& change;
        std::uint64_t unit;  // the index of the write's first sector among all unsynced changes
        bool whole_write;    // whether it survives, if Draws::whole_writes is set
        /// The file's durable bytes before the power loss; empty with atomic sectors.
        ByteSpan synced;
        LieFate lies;
    };

    Draws draw(SurvivalShape shape, std::uint64_t units);
    bool survives(const Draws& draws, std::uint64_t unit, bool whole_write);
    /// Writes the sectors that survive. Returns the offset of the first byte that is lost in the
    /// file, or UINT64_MAX.
    std::uint64_t keep_sectors(DiskFile& file, const Struck& struck, const Draws& draws,
                               CrashReport& report);
    void limit_size(FileBytes& durable, std::uint64_t old_size, std::uint64_t first_lost,
                    const Draws& draws) const;
    /// Numbers the unsynced sectors and size changes of all files in the order of completion.
    /// Returns the first such number of each change, by the change's sequence number.
    [[nodiscard]] std::map<std::uint64_t, std::uint64_t> units_by_sequence(
        const FileContents& contents) const;
    [[nodiscard]] std::uint64_t units_of(const FileChange& change) const;

    // Returns random bytes that no write contained.
    Bytes garbage(std::uint64_t length);
    /// Fills a torn sector with garbage, as when a drive loses power in the middle of it. If the
    /// sector holds durable bytes, this happens only if `struck.lies` allows their loss.
    void spoil_sector(DiskFile& file, const Struck& struck, std::uint64_t offset,
                      std::uint64_t length, CrashReport& report);
    /// With a probability of one half, fills the range by which a file grew with stale block
    /// content instead of zeros: random bytes, or those of another file. Does not change the size.
    void show_old_blocks(const FileContents& contents, DiskFile& file, std::uint64_t old_blocks,
                         CrashReport& report) const;

    const DiskSpec& spec_;
    broker::Random& random_;
    broker::Random lie_random_;
    broker::Random garbage_random_;
    broker::Random tear_random_;
    broker::Random block_random_;
};

}  // namespace brokersim
