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

/// A preallocated segment may end with a GiB of zeros. Faults, disk images and reports to the
/// oracle include at most this many bytes of them.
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
    SharedBytes written;     // as FileBytes::written
    std::uint64_t size = 0;  // in bytes; at least written.size()
    [[nodiscard]] Bytes content() const;
};
/// Whether two files have the same content. Each is given as its written bytes and its size; the
/// rest is zeros.
bool same_bytes(ByteSpan a, std::uint64_t a_size, ByteSpan b, std::uint64_t b_size);
/// This overload reads nothing back from the spill file if one file is an unchanged copy of the
/// other.
bool same_bytes(const SharedBytes& a, std::uint64_t a_size, const SharedBytes& b,
                std::uint64_t b_size);
bool operator==(const FileImage& a, const FileImage& b);

/// The durable files of a disk: the state after a power loss that drops every unsynced change.
using DiskImage = std::vector<FileImage>;

/// A change of a file that completed and that no completed sync covers.
struct FileChange {
    std::uint64_t sequence = 0;  // ascends over all changes of a disk, including renames
    bool resizes = false;        // true: `offset` is the new size, and `data` is empty
    std::uint64_t offset = 0;
    Bytes data;
};

/// One simulated file. Reads return the durable bytes with the unsynced changes applied on top, so
/// the content is stored only once.
struct DiskFile {
    /// The size that the machine sees.
    std::uint64_t size = 0;
    /// The end of the bytes that were written; the machine reads zeros from there on.
    std::uint64_t written_end = 0;
    /// Set after a failed sync left pages in the cache that never reached the media. The machine
    /// then reads these bytes instead of `durable`.
    std::optional<FileBytes> cached;
    FileBytes durable;                 // the bytes on the media
    std::vector<FileChange> unsynced;  // Invariant: ascending by sequence.
    std::uint64_t allocated = 0;       // the end of all bytes that were ever written or allocated
    std::uint64_t reserved = 0;        // the end of the preallocated or synced bytes
    std::uint64_t synced_write = 0;    // the DiskLies number of its last synced write
    std::uint32_t handles = 0;         // the number of open handles
    bool in_use = false;
    bool essential = false;  // the file may use the disk's reserve when the disk is full
    bool refused = false;    // its create failed: every operation on the handle fails
    bool unopened = false;   // too many files were open: every operation on the handle fails

    /// Reads through the page cache, without damage. Bytes that were never written are zeros.
    [[nodiscard]] Bytes read(std::uint64_t offset, std::uint64_t length) const;
    /// The offset after the last nonzero byte that the machine reads.
    [[nodiscard]] std::uint64_t content_end() const;
    /// Updates `size` and `written_end` for a change that has completed.
    void note(const FileChange& change);
    /// Drops `cached`, so that the machine reads the durable bytes plus the unsynced changes.
    void drop_cached();
};

}  // namespace brokersim
