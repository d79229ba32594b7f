// FileContents: what the files of one simulated disk contain, by number and whatever their names.
//
// The machine reads the cached bytes, and a power loss leaves the durable ones. A change that
// completed waits between the two until a sync covers it. A sync is an interval: it covers exactly
// the changes that had completed when it was submitted, and makes them durable when it completes.
#pragma once

#include "sim/devices/disk_faults.h"
#include "sim/devices/disk_file.h"
#include "sim/devices/disk_watcher.h"

#include <cstdint>
#include <string_view>
#include <vector>

namespace brokersim {

class FileContents {
public:
    FileContents(std::uint32_t node, DiskWatcher& watcher, DiskFaults& faults)
        : node_{node}, watcher_{watcher}, faults_{faults} {}

    /// A new file; returns its number (inode), which no other file of this disk ever has. `name`:
    /// the one that it will get.
    std::uint32_t add(std::string_view name, DiskFile file);
    [[nodiscard]] DiskFile& at(std::uint32_t inode) { return files_[inode]; }
    [[nodiscard]] const DiskFile& at(std::uint32_t inode) const { return files_[inode]; }
    /// By inode; those that were removed are empty.
    [[nodiscard]] std::vector<DiskFile>& all() { return files_; }
    [[nodiscard]] const std::vector<DiskFile>& all() const { return files_; }

    // Changes, as they complete.
    void write(std::uint32_t inode, std::uint64_t offset, Bytes data);
    void resize(std::uint32_t inode, std::uint64_t size);
    /// Reserves space for the first `size` bytes, and extends the file to them if it is shorter.
    void allocate(std::uint32_t inode, std::uint64_t size);
    /// Adds a change that is in flight when power fails: the machine never reads it, but it may
    /// survive like a completed one.
    void add_change(std::uint32_t inode, bool resizes, std::uint64_t offset, Bytes data);

    /// A sync covers the changes of the file up to this sequence.
    void sync(std::uint32_t inode, std::uint64_t up_to);
    /// A sync fails: the changes that it covers. They wait for no other sync.
    std::vector<FileChange> take_covered(std::uint32_t inode, std::uint64_t up_to);
    /// Tells the watcher that a change became durable after all.
    void report_durable(std::uint32_t inode, const FileChange& change) {
        watcher_.durable(node_, inode, change.offset, change.data);
    }
    /// A sync fails, and the file system undoes the changes that it covers.
    void roll_back(std::uint32_t inode, std::uint64_t up_to);
    /// The process died, or an error was reported, while a write was in flight. The bytes that it
    /// lacks may be zeros, which the file holds anyway, so the watcher receives the
    /// content, to beyond the end that the write was to have.
    void report_cut_write(std::uint32_t inode, std::uint64_t write_end);
    /// Tells the watcher what the file holds there, as if it was written now.
    void report_held(std::uint32_t inode, std::uint64_t offset, std::uint64_t size);
    /// While the file is open, it keeps its space.
    void remove(std::uint32_t inode);
    /// The file has no name and is closed. Its blocks are free, but keep their bytes until the next
    /// power loss, which may show them in another file.
    void free_blocks(std::uint32_t inode) { set_allocated(files_[inode], 0); }
    /// The process opens the file once more; fails if `most` are open already.
    void open(std::uint32_t inode, std::uint32_t most);
    void close(std::uint32_t inode);
    /// The process is dead.
    void close_all();
    [[nodiscard]] std::uint32_t open_files() const { return open_files_; }
    /// After a power loss the machine reads what is durable.
    void read_from_media(std::uint32_t inode);

    /// Sequences are shared by all changes of the disk, those of names included.
    std::uint64_t next_sequence() { return ++sequence_; }
    [[nodiscard]] std::uint64_t last_sequence() const { return sequence_; }
    /// The space that all files use, in bytes.
    [[nodiscard]] std::uint64_t allocated_bytes() const { return allocated_bytes_; }
    /// Of all writes so far.
    [[nodiscard]] std::uint64_t written_bytes() const { return written_bytes_; }
    /// A copy in a recycled buffer, so that a write allocates nothing once the disk is warm.
    Bytes buffer_with(ByteSpan content);

private:
    /// A sync reports that the change is durable. It lies if the faults say so.
    void on_synced_write(std::uint32_t inode, const FileChange& change);
    void set_allocated(DiskFile& file, std::uint64_t bytes) {
        allocated_bytes_ = allocated_bytes_ - file.allocated + bytes;
        file.allocated = bytes;
    }

    std::uint32_t node_;
    DiskWatcher& watcher_;
    DiskFaults& faults_;
    std::vector<DiskFile> files_;        // by inode
    std::uint64_t sequence_ = 0;         // of the last change
    std::uint64_t allocated_bytes_ = 0;  // Invariant: the sum over all files.
    std::uint64_t written_bytes_ = 0;
    std::uint32_t open_files_ = 0;
    std::vector<Bytes> spare_;  // buffers of changes that became durable
};

}  // namespace brokersim
