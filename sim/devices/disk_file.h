// One file of a simulated disk: cached bytes, durable bytes, and the changes between the two.
#pragma once

#include "broker_core/base/bytes.h"
#include "sim/devices/shared_bytes.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace brokersim {

using broker::Bytes;
using broker::ByteSpan;

struct FileChange;

/// A segment may end with a GiB of zeros. Faults, images and reports to the oracle cover this many.
inline constexpr std::uint64_t unwritten_bytes_max = 1U << 20U;

/// The bytes of a file: those that were written, and zeros from there to its size. Files are
/// allocated long before they are written, so whole contents would be mostly zeros.
struct FileBytes {
    SharedBytes written;
    std::uint64_t size = 0;  // Invariant: written.size() <= size, except inside a power loss.

    /// Extends the file if needed. Empty `data` changes nothing, whatever its offset.
    void write(std::uint64_t offset, ByteSpan data);
    /// New bytes read as zeros.
    void resize(std::uint64_t new_size);
    void apply(const FileChange& change);
    /// `length` bytes from `offset` on, zeros where nothing was written.
    [[nodiscard]] Bytes part(std::uint64_t offset, std::uint64_t length) const;
};

/// A file with its name, as it is copied from one disk to another.
struct FileImage {
    std::string name;
    SharedBytes written;     // as in FileBytes
    std::uint64_t size = 0;  // bytes, at least those written
    [[nodiscard]] Bytes content() const;
};
/// Whether two files read the same, wherever their written bytes end.
bool same_bytes(ByteSpan a, std::uint64_t a_size, ByteSpan b, std::uint64_t b_size);
/// The same without loading a file that is an unchanged copy of the other.
bool same_bytes(const SharedBytes& a, std::uint64_t a_size, const SharedBytes& b,
                std::uint64_t b_size);
bool operator==(const FileImage& a, const FileImage& b);

/// All files as they are left by a power loss that keeps exactly what is durable.
using DiskImage = std::vector<FileImage>;

/// A change of a file that completed and that no completed sync covers.
struct FileChange {
    std::uint64_t sequence = 0;  // ascends over all changes of one disk, names included
    bool resizes = false;        // then `offset` is the new size, and there is no data
    std::uint64_t offset = 0;
    Bytes data;
};

/// The machine reads the durable bytes with the unsynced changes on top, so a file is stored once.
struct DiskFile {
    /// The size that the machine sees.
    std::uint64_t size = 0;
    /// The end of the bytes that were written; the machine reads zeros from there on.
    std::uint64_t written_end = 0;
    /// Takes the place of `durable` for the machine, after a failed sync left pages in the cache
    /// that the media lack.
    std::optional<FileBytes> cached;
    FileBytes durable;                 // what survives a power loss
    std::vector<FileChange> unsynced;  // Invariant: ascending by sequence.
    std::uint64_t allocated = 0;       // the end of all bytes that were ever written or allocated
    std::uint64_t reserved = 0;        // the end of the bytes for which no sync has to find space
    std::uint64_t synced_write = 0;    // number of its last write that a sync covered (DiskLies)
    std::uint32_t handles = 0;         // how often the process has it open
    bool in_use = false;
    bool spared = false;     // syncs of it never lie, and no power loss spoils its durable bytes
    bool essential = false;  // it may take space from the reserve
    bool refused = false;    // its create failed: every operation on the handle fails
    bool unopened = false;   // too many files were open: every operation on the handle fails

    /// What the machine reads of `length` bytes from `offset` on; zeros where nothing was written.
    [[nodiscard]] Bytes read(std::uint64_t offset, std::uint64_t length) const;
    /// Behind the last byte that the machine does not read as zero.
    [[nodiscard]] std::uint64_t content_end() const;
    /// Updates `size` and `written_end` for a change that has completed.
    void note(const FileChange& change);
    /// The machine's cache loses all but the unsynced changes.
    void drop_cached();
};

}  // namespace brokersim
