// FileContents: the contents of the files on one simulated disk, by inode.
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

    /// Adds a file that will be called `name`. Returns its inode, which this disk never reuses.
    std::uint32_t add(std::string_view name, DiskFile file);
    [[nodiscard]] DiskFile& at(std::uint32_t inode) { return files_[inode]; }
    [[nodiscard]] const DiskFile& at(std::uint32_t inode) const { return files_[inode]; }
    /// All files by inode. Removed files are empty.
    [[nodiscard]] std::vector<DiskFile>& all() { return files_; }
    [[nodiscard]] const std::vector<DiskFile>& all() const { return files_; }

    // Each of these applies a completed change to the page cache.
    void write(std::uint32_t inode, std::uint64_t offset, Bytes data);
    void resize(std::uint32_t inode, std::uint64_t size);
    /// Reserves space for the first `size` bytes, and extends the file to them if it is shorter.
    void allocate(std::uint32_t inode, std::uint64_t size);
    /// Adds a change that is in flight when power fails: the machine never reads it, but it may
    /// survive like a completed one.
    void add_change(std::uint32_t inode, bool resizes, std::uint64_t offset, Bytes data);

    /// Makes the changes of the file up to this sequence number durable.
    void sync(std::uint32_t inode, std::uint64_t up_to);
    /// For a failed sync: removes and returns the changes that it covers. They stay visible in the
    /// cache, but no later sync writes them.
    std::vector<FileChange> take_covered(std::uint32_t inode, std::uint64_t up_to);
    /// Tells the watcher that a change became durable after all.
    void report_durable(std::uint32_t inode, const FileChange& change) {
        watcher_.durable(node_, inode, change.offset, change.data);
    }
    /// For a failed sync: undoes the changes that it covers, also in the cache.
    void roll_back(std::uint32_t inode, std::uint64_t up_to);
    /// Reports the whole file to the watcher after a crash or an error interrupted a write that was
    /// to end at `write_end`. The write may be complete in effect, if its missing bytes were zeros.
    void report_cut_write(std::uint32_t inode, std::uint64_t write_end);
    /// Reports the current bytes of this range to the watcher, as if they had just been written.
    void report_held(std::uint32_t inode, std::uint64_t offset, std::uint64_t size);
    /// Deletes the file. Its space stays in use until its last handle is closed.
    void remove(std::uint32_t inode);
    /// Frees the space of a closed file without a name. The blocks keep their bytes until the next
    /// power loss, which may expose them in another file.
    void free_blocks(std::uint32_t inode) { set_allocated(files_[inode], 0); }
    /// Opens another handle. Marks the file as `unopened` if the process already has `most`
    /// handles.
    void open(std::uint32_t inode, std::uint32_t most);
    void close(std::uint32_t inode);
    /// Closes all handles, after the process has died.
    void close_all();
    [[nodiscard]] std::uint32_t open_files() const { return open_files_; }
    /// Drops the cached state of the file, as after a power loss.
    void read_from_media(std::uint32_t inode);

    /// One counter numbers all changes of the disk, including directory operations.
    std::uint64_t next_sequence() { return ++sequence_; }
    [[nodiscard]] std::uint64_t last_sequence() const { return sequence_; }
    /// The space that all files use, in bytes.
    [[nodiscard]] std::uint64_t allocated_bytes() const { return allocated_bytes_; }
    /// By how much writes have extended the content of files.
    [[nodiscard]] std::uint64_t written_bytes() const { return written_bytes_; }
    /// Copies `content` into a recycled buffer, so that writes do not allocate in the steady state.
    Bytes buffer_with(ByteSpan content);

private:
    /// Counts a write that a sync reports as durable. If syncs are lying, also records the old
    /// bytes, which a power loss may bring back.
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
