// What a disk returns instead of the data written to it: rot, sectors that cannot be read,
// misdirected writes, wrong reads, and syncs that lied.
//
// Everything is an overlay beside pristine bytes, so that a fault can be lifted, a wrong read can
// be attributed to its element, and the oracle can always ask what was written. A booting machine
// is taken to read its media: clean pages may have left the cache. Bytes that no sync covered are
// in the cache alone and cannot be damaged. A wrong read fills the page cache, so that every read
// after it is wrong in the same way until the broker drops the cached file.
#pragma once

#include "broker_core/base/bytes.h"

#include <cstdint>
#include <vector>

namespace brokersim {

using broker::Bytes;
using broker::ByteSpan;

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
    /// No listing shows the file any more. It keeps its name until the broker has recovered without
    /// it, so that the oracle and the budget treat it like an unreadable file.
    void lose(std::uint32_t element, std::uint32_t inode);
    [[nodiscard]] bool is_lost(std::uint32_t inode) const;
    /// Reads find the end of the file at `offset`. The oracle treats the rest as unreadable.
    void cut(std::uint32_t element, std::uint32_t inode, std::uint64_t offset);
    /// Returns whether a listing shows the file.
    bool list(std::uint32_t inode);
    /// Removes the damage of an element. What the page cache holds stays, and so does the loss of a
    /// file or of its end.
    void lift(std::uint32_t element);
    /// The machine reads this file from the media again.
    void drop_cached(std::uint32_t inode);
    /// The machine lost power, and its page cache with it.
    void drop_all_cached();
    /// The machine wrote these bytes into its page cache, which covers damage of the media below
    /// them.
    void cached_anew(std::uint32_t inode, std::uint64_t offset, std::uint64_t length);
    /// A sector that is written anew is good again.
    void overwritten(std::uint32_t inode, std::uint64_t offset, std::uint64_t length);
    /// A power loss reverted these bytes to older ones, which may be the very bytes that a wrong
    /// read was to return. The lost bytes may also have been the only proof that the log does not
    /// end before them. So wrong reads are cancelled from the start of the file up to there.
    void went_back(std::uint32_t inode, std::uint64_t offset, std::uint64_t length);
    /// The file is gone.
    void forget(std::uint32_t inode);

    /// Changes `content`, which stands at `offset` of a file, to what a reading gives: less of it
    /// if a sector behind the first byte cannot be read. False if the first byte cannot: it fails.
    bool read(std::uint32_t inode, std::uint64_t offset, Bytes& content);
    /// Changes all of a file's content to what every reading of it shows; zeros where none
    /// succeeds.
    void show_all(std::uint32_t inode, Bytes& content) const;
    /// Whether this file reads as something else than was written.
    [[nodiscard]] bool is_damaged(std::uint32_t inode) const;
    /// Whether some of these bytes of it do, or cannot be read.
    [[nodiscard]] bool is_damaged(std::uint32_t inode, std::uint64_t begin,
                                  std::uint64_t end) const;
    [[nodiscard]] bool any() const { return !overlays_.empty(); }
    /// Behind the last byte of the file that any reading may get wrong; 0: there is none.
    [[nodiscard]] std::uint64_t end_in(std::uint32_t inode) const;
    /// Reads that were wrong or failed.
    [[nodiscard]] std::uint64_t met() const { return met_; }
    /// Of these, those that will be the same the next time.
    [[nodiscard]] std::uint64_t met_for_good() const { return met_for_good_; }
    /// Readings of places that the element had damaged: its chances.
    [[nodiscard]] std::uint64_t chances(std::uint32_t element) const;
    /// Elements whose damage was read since the last call.
    std::vector<std::uint32_t> take_effective();

private:
    struct Overlay {
        std::uint32_t element = 0;
        std::uint32_t inode = 0;
        std::uint64_t offset = 0;
        std::uint64_t length = 0;
        Bytes shown;           // empty: it cannot be read
        bool once = false;     // a wrong read, not wrong media
        bool cached = false;   // it happened
        bool moot = false;     // the bytes below went back: they may be the very ones it shows
        bool covered = false;  // by a dirty page, until a sync heals it or a power loss exposes it
        bool lost = false;     // the whole file
        bool cut = false;      // the file ends here

        /// Neither a repair nor a write that was still in flight brings the bytes back.
        [[nodiscard]] bool is_final() const { return lost || cut; }
    };
    struct Reading {
        std::uint32_t element;
        std::uint64_t count;
    };
    void count(std::uint32_t element);
    /// How many of these bytes come before the first one that cannot be read.
    [[nodiscard]] std::uint64_t readable(std::uint32_t inode, std::uint64_t offset,
                                         std::uint64_t length) const;
    /// Credits a reading that failed at its first byte.
    void fail_at(std::uint32_t inode, std::uint64_t offset);

    std::vector<Overlay> overlays_;
    std::vector<Reading> readings_;
    std::vector<std::uint32_t> effective_;
    std::uint64_t met_ = 0;
    std::uint64_t met_for_good_ = 0;
};

/// Used instead of an element where the disk's profile is the cause and not a fault.
inline constexpr std::uint32_t no_element = UINT32_MAX;

/// Syncs that reported success and left the media as it was. Until power fails no reader can tell.
class DiskLies {
public:
    /// From now on every sync lies, until stop().
    void begin(std::uint32_t element) { lying_.push_back(element); }
    void stop(std::uint32_t element) { std::erase(lying_, element); }
    [[nodiscard]] bool lying() const { return !lying_.empty(); }
    [[nodiscard]] bool any() const { return !told_.empty(); }

    /// What the media holds where a sync said that `length` bytes at `offset` are durable.
    struct Lie {
        std::uint32_t element = 0;
        std::uint32_t inode = 0;
        std::uint64_t offset = 0;
        Bytes before;  // zeros where there was nothing
    };
    void tell(Lie lie) { told_.push_back(std::move(lie)); }
    /// The element behind a sync of the window that is open now.
    [[nodiscard]] std::uint32_t liar() const { return lying_.back(); }
    /// An honest sync wrote these bytes.
    void corrected(std::uint32_t inode, std::uint64_t offset, ByteSpan data);
    /// In the order in which they were told; they are undone from the last one backwards.
    [[nodiscard]] const std::vector<Lie>& told() const { return told_; }
    /// Power failed: every lie became true, or its data was lost.
    void clear() {
        told_.clear();
        settled_up_to_ = synced_writes_;
    }
    /// A sync reports a write as durable. Returns the number of that write, from 1.
    std::uint64_t count_synced_write() { return ++synced_writes_; }
    /// Power failed and exposes the lies: this write was present, so it could be lost.
    void on_exposed_write(std::uint64_t synced_write);
    /// Writes that syncs reported as durable so far, of files whose syncs may lie.
    [[nodiscard]] std::uint64_t synced_writes() const { return synced_writes_; }
    /// The newest of them that was present when power last failed and data under a lie could be
    /// lost.
    [[nodiscard]] std::uint64_t lossy_up_to() const { return lossy_up_to_; }
    void mark_effective(std::uint32_t element) { effective_.push_back(element); }
    /// Elements whose lies were exposed since the last call.
    std::vector<std::uint32_t> take_effective();

private:
    std::vector<std::uint32_t> lying_;
    std::vector<Lie> told_;
    std::vector<std::uint32_t> effective_;
    std::uint64_t synced_writes_ = 0;
    std::uint64_t lossy_up_to_ = 0;
    std::uint64_t settled_up_to_ = 0;  // synced_writes_ when power last failed: true, or lost
};

}  // namespace brokersim
