// DiskDamage and DiskLies: wrong data on a simulated disk. They model bit rot, unreadable sectors,
// misdirected writes, wrong reads, and syncs that falsely reported success.
//
// All damage is an overlay over the intact bytes. So a fault can be undone, a wrong read can be
// attributed to its fault, and the oracle can always see what was written. A booting machine is
// assumed to read from the media, because clean pages may have left the cache. Unsynced bytes exist
// only in the cache and cannot be damaged. A wrong read fills the page cache, so later reads return
// the same wrong bytes until the broker drops the cached file.
#pragma once

#include "broker_core/base/bytes.h"

#include <cstdint>
#include <vector>

namespace brokersim {

using broker::Bytes;
using broker::ByteSpan;

/// lasting: every read gets these bytes wrong; all: also those that only one read does.
enum class WrongReads : std::uint8_t { lasting, all };

class DiskDamage {
public:
    /// From now on `offset` of the file reads as `shown`.
    void show(std::uint32_t element, std::uint32_t inode, std::uint64_t offset, Bytes shown);
    /// Reads that touch these bytes fail.
    void hide(std::uint32_t element, std::uint32_t inode, std::uint64_t offset,
              std::uint64_t length);
    /// The next time that the machine reads these bytes from the media, it receives `shown`, and
    /// keeps that in its page cache.
    void mislead(std::uint32_t element, std::uint32_t inode, std::uint64_t offset, Bytes shown);
    /// Hides the file from directory listings. The file keeps its name until the broker has
    /// recovered without it, so that the oracle and the damage budget treat it like an unreadable
    /// file.
    void lose(std::uint32_t element, std::uint32_t inode);
    [[nodiscard]] bool is_lost(std::uint32_t inode) const;
    /// Reads find the end of the file at `offset`. The oracle treats the rest as unreadable.
    void cut(std::uint32_t element, std::uint32_t inode, std::uint64_t offset);
    /// Returns whether a listing shows the file.
    bool list(std::uint32_t inode);
    /// Removes the damage of one fault. Wrong bytes in the page cache stay, and so do lost and
    /// truncated files.
    void lift(std::uint32_t element);
    /// Drops the file from the page cache, so that the next read goes to the media.
    void drop_cached(std::uint32_t inode);
    /// Drops the whole page cache, as a power loss does.
    void drop_all_cached();
    /// Records a write into the page cache. The dirty bytes hide any damage of the media below
    /// them.
    void dirtied(std::uint32_t inode, std::uint64_t offset, std::uint64_t length);
    /// Records a write to the media, which repairs the damage that it touches.
    void overwritten(std::uint32_t inode, std::uint64_t offset, std::uint64_t length);
    /// Records that a power loss reverted these bytes to older ones. Cancels the pending one-time
    /// wrong reads from the start of the file to the end of the range. The old bytes may equal the
    /// wrong bytes, and the lost bytes may have been the only proof that the log continues.
    void reverted(std::uint32_t inode, std::uint64_t offset, std::uint64_t length);
    /// Drops all damage of a deleted file.
    void forget(std::uint32_t inode);

    /// How many of these bytes come before the first one that cannot be read.
    [[nodiscard]] std::uint64_t readable(std::uint32_t inode, std::uint64_t offset,
                                         std::uint64_t length) const;
    /// Applies the damage to `content`, which was read at `offset`. Shortens it before the first
    /// unreadable byte. Returns false if the read fails because its very first byte is unreadable.
    bool read(std::uint32_t inode, std::uint64_t offset, Bytes& content);
    /// Applies the persistent damage to the whole content of a file. Unreadable bytes become zeros.
    void show_all(std::uint32_t inode, Bytes& content) const;
    /// Whether the file has persistent damage.
    [[nodiscard]] bool is_damaged(std::uint32_t inode) const;
    /// Whether a read of the range [begin, end) hits damage.
    [[nodiscard]] bool is_damaged(std::uint32_t inode, std::uint64_t begin, std::uint64_t end,
                                  WrongReads which = WrongReads::lasting) const;
    [[nodiscard]] bool any() const { return !overlays_.empty(); }
    /// The end offset of the last damage in the file; 0 if there is none.
    [[nodiscard]] std::uint64_t end_in(std::uint32_t inode) const;
    /// The number of reads that failed or returned wrong data.
    [[nodiscard]] std::uint64_t bad_reads() const { return bad_reads_; }
    /// The number of bad reads that hit persistent damage, and so would recur.
    [[nodiscard]] std::uint64_t persistent_bad_reads() const { return persistent_bad_reads_; }
    /// How often the places that this fault damaged were read.
    [[nodiscard]] std::uint64_t chances(std::uint32_t element) const;
    /// Returns the faults whose damage was read since the last call.
    std::vector<std::uint32_t> take_effective();

private:
    struct Overlay {
        std::uint32_t element = 0;
        std::uint32_t inode = 0;
        std::uint64_t offset = 0;
        std::uint64_t length = 0;
        Bytes shown;           // empty: the range is unreadable
        bool once = false;     // one wrong read; the media are intact
        bool cached = false;   // the wrong read has happened, and is in the page cache
        bool moot = false;     // the real bytes were reverted, and may now equal `shown`
        bool covered = false;  // a dirty page hides the damage until a sync or a power loss
        bool lost = false;     // the whole file is missing
        bool cut = false;      // the file ends here

        /// Whether the damage is permanent: neither a repair nor a later write undoes it.
        [[nodiscard]] bool is_final() const { return lost || cut; }
    };
    struct Reading {
        std::uint32_t element;
        std::uint64_t count;
    };
    void count(std::uint32_t element);
    /// Counts a read that failed at `offset`, and marks the responsible faults as effective.
    void fail_at(std::uint32_t inode, std::uint64_t offset);

    std::vector<Overlay> overlays_;
    std::vector<Reading> readings_;
    std::vector<std::uint32_t> effective_;
    std::uint64_t bad_reads_ = 0;
    std::uint64_t persistent_bad_reads_ = 0;
};

/// Used in place of a fault's index when the disk's profile, and not a fault, is the cause.
inline constexpr std::uint32_t no_element = UINT32_MAX;

/// Syncs that reported success and left the media as it was. Until power fails no reader can tell.
class DiskLies {
public:
    /// From now on every sync lies, until stop().
    void begin(std::uint32_t element) { lying_.push_back(element); }
    void stop(std::uint32_t element) { std::erase(lying_, element); }
    [[nodiscard]] bool lying() const { return !lying_.empty(); }
    [[nodiscard]] bool any() const { return !told_.empty(); }

    /// The bytes that the media really hold at `offset`, where a sync reported newer ones as
    /// durable.
    struct Lie {
        std::uint32_t element = 0;
        std::uint32_t inode = 0;
        std::uint64_t offset = 0;
        Bytes before;  // zeros where there was nothing
    };
    void tell(Lie lie) { told_.push_back(std::move(lie)); }
    /// The fault that makes syncs lie now. Requires lying().
    [[nodiscard]] std::uint32_t liar() const { return lying_.back(); }
    /// Records that an honest sync wrote these bytes, so that earlier lies cannot revert them.
    void corrected(std::uint32_t inode, std::uint64_t offset, ByteSpan data);
    /// Makes the lies come true for which `is_kept` holds.
    template <class Predicate>
    void make_true(Predicate is_kept) {
        std::erase_if(told_, is_kept);
    }
    /// The pending lies, oldest first. A power loss undoes them in reverse order.
    [[nodiscard]] const std::vector<Lie>& told() const { return told_; }
    /// Forgets all lies after a power loss, which has either kept or lost their data.
    void clear() {
        told_.clear();
        settled_up_to_ = synced_writes_;
    }
    /// Counts a write that a sync reports as durable. Returns its number, from 1.
    std::uint64_t count_synced_write() { return ++synced_writes_; }
    /// Records that a power loss could have reverted the write with this number, because a sync had
    /// falsely reported it as durable.
    void on_exposed_write(std::uint64_t synced_write);
    /// The number of writes that syncs have reported as durable.
    [[nodiscard]] std::uint64_t synced_writes() const { return synced_writes_; }
    /// The number, from count_synced_write(), of the newest write that a power loss could have
    /// reverted after a lying sync; 0 if there is none.
    [[nodiscard]] std::uint64_t lossy_up_to() const { return lossy_up_to_; }
    void mark_effective(std::uint32_t element) { effective_.push_back(element); }
    /// Returns the faults whose lies were exposed since the last call.
    std::vector<std::uint32_t> take_effective();

private:
    std::vector<std::uint32_t> lying_;
    std::vector<Lie> told_;
    std::vector<std::uint32_t> effective_;
    std::uint64_t synced_writes_ = 0;
    std::uint64_t lossy_up_to_ = 0;
    std::uint64_t settled_up_to_ = 0;  // synced_writes_ at the last power loss
};

}  // namespace brokersim
