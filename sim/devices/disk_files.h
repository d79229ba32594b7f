// DiskFiles: the names and contents of the files on one simulated disk, and images of that disk.
#pragma once

#include "sim/devices/directory.h"
#include "sim/devices/disk_operations.h"
#include "sim/devices/disk_space.h"
#include "sim/devices/disk_spec.h"
#include "sim/devices/file_contents.h"
#include "sim/devices/memory_pages.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace brokersim {

class DiskFiles {
public:
    DiskFiles(std::uint32_t node, DiskSpec& spec, DiskWatcher& watcher, DiskFaults& faults)
        : node_{node},
          spec_{spec},
          watcher_{watcher},
          faults_{faults},
          contents_{node, watcher, faults},
          directory_{node, watcher},
          space_{spec, contents_} {}

    [[nodiscard]] const DiskSpec& spec() const { return spec_; }
    [[nodiscard]] FileContents& contents() { return contents_; }
    [[nodiscard]] const FileContents& contents() const { return contents_; }
    [[nodiscard]] DiskSpace& space() { return space_; }
    [[nodiscard]] const DiskSpace& space() const { return space_; }
    /// The page file of the broker. It has no name, and no fault reaches it.
    [[nodiscard]] MemoryPages& page_file() { return page_file_; }
    [[nodiscard]] const Directory& directory() const { return directory_; }
    /// By name, the inode of each file that the machine sees.
    [[nodiscard]] const Directory::Names& names() const { return directory_.seen(); }
    [[nodiscard]] std::optional<std::uint32_t> inode_named(std::string_view name) const {
        return directory_.find(name);
    }

    /// Performs a create, rename or remove.
    void change_name(const DiskOperation& op);
    /// Removes the names of the files that DiskDamage::lose() has hidden, if they begin so.
    void unlink_lost(std::string_view prefix = "");
    /// Makes the directory operations up to this sequence number durable.
    void sync_names(std::uint64_t up_to) { remove_all(directory_.sync(up_to)); }
    /// Makes the directory operations on one file durable, and all that precede them.
    void sync_names_of(std::uint32_t inode, std::uint64_t up_to) {
        remove_all(directory_.sync_names_of(inode, up_to));
    }
    /// Deletes the file. Errors that it has not reported yet are dropped.
    void remove(std::uint32_t inode);
    /// Closes all files of a dead process, and frees those that have no name.
    void close_all();
    /// Applies a power loss to the directory; see Directory::lose_power().
    std::uint64_t lose_names(NamesFate fate, bool in_order, broker::Random& random) {
        return directory_.lose_power(fate, in_order, random);
    }
    /// After a power loss: the machine sees the durable names and reads the durable bytes, and the
    /// watcher is notified of each file that is left.
    void read_from_media();
    /// Replaces all files by those of `image`, durably. Requires that no operation is in flight.
    void replace(const DiskImage& image);
    /// See broker::Disk::machine_start().
    [[nodiscard]] std::uint64_t machine_start() const { return machine_start_; }
    /// For a copy of a disk whose machine has not lost power.
    void keep_machine_start(std::uint64_t of_original) { machine_start_ = of_original; }

    /// The durable files: the state after a power loss that drops every unsynced change.
    [[nodiscard]] DiskImage image() const;
    /// The files as the machine sees them, without damage: the state after a crash of the process.
    [[nodiscard]] DiskImage cached_image() const;
    /// The written part of one file of image(); empty if it has none of that name.
    [[nodiscard]] ByteSpan durable_bytes(std::string_view name) const;
    /// Whether image() would equal `image`. Copies nothing.
    [[nodiscard]] bool matches_image(const DiskImage& image) const;
    /// The name and content of each file as a process would read it now, including damage, but
    /// without the trailing zeros of zeros_at_end().
    [[nodiscard]] std::vector<std::pair<std::string, Bytes>> readable() const;
    /// The errors that later syncs will report.
    [[nodiscard]] const OwedErrors& owed_errors() const { return faults_.owed; }
    /// Whether any file has persistent damage.
    [[nodiscard]] bool is_damaged() const;
    [[nodiscard]] const SharedBytes& durable_bytes(std::uint32_t inode) const {
        return contents_.at(inode).durable.written;
    }
    /// The trailing all-zero sectors of a file, which a reader may skip like a hole. While errors
    /// or damage are active, the range begins at least 1 MiB after the content and past all damage,
    /// so that reads still run into those faults.
    [[nodiscard]] broker::UnwrittenEnd zeros_at_end(std::string_view name) const;
    /// Moves the content of closed files, and the page file, out of memory into `file`.
    void spill(SpillFile& file) const;

private:
    void remove_all(const std::vector<std::uint32_t>& inodes);
    /// Frees the space of the file if it is closed and has no name. Returns whether it did.
    bool free_if_orphaned(std::uint32_t inode);
    /// Removes the files without a name, and tells the watcher what the others contain.
    void keep_named();

    std::uint32_t node_;
    const DiskSpec& spec_;
    DiskWatcher& watcher_;
    DiskFaults& faults_;
    FileContents contents_;
    Directory directory_;
    DiskSpace space_;
    // Files replaced by a create of the same name; they still use space.
    std::vector<std::uint32_t> replaced_;
    MemoryPages page_file_;
    std::uint64_t machine_start_ = 1;
};

/// Returns the bytes of every file on the media, by inode. It leaves out the writes that a lying
/// sync only reported as durable.
[[nodiscard]] std::vector<SharedBytes> media_bytes(const DiskFiles& files, const DiskLies& lies);

/// The total size of all files that the machine sees.
[[nodiscard]] std::uint64_t image_bytes(const DiskFiles& files);

}  // namespace brokersim
