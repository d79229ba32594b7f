// DiskFiles: the files of one simulated disk by name: what the machine sees, what survives a power
// loss, and copies of all of them.
#pragma once

#include "sim/devices/directory.h"
#include "sim/devices/disk_operations.h"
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
    DiskFiles(std::uint32_t node, const DiskSpec& spec, DiskWatcher& watcher, DiskFaults& faults)
        : node_{node},
          spec_{spec},
          watcher_{watcher},
          faults_{faults},
          contents_{node, watcher, faults},
          directory_{node, watcher} {}

    [[nodiscard]] const DiskSpec& spec() const { return spec_; }
    [[nodiscard]] FileContents& contents() { return contents_; }
    [[nodiscard]] const FileContents& contents() const { return contents_; }
    /// The page file of the broker. It has no name, and no fault reaches it.
    [[nodiscard]] MemoryPages& page_file() { return page_file_; }
    /// By name, the inode of each file that the machine sees.
    [[nodiscard]] const Directory::Names& names() const { return directory_.seen(); }
    [[nodiscard]] std::optional<std::uint32_t> inode_named(std::string_view name) const {
        return directory_.find(name);
    }

    /// A create, rename or remove completes.
    void change_name(const DiskOperation& op);
    /// Removes the names of the files that DiskDamage::lose() has hidden.
    void unlink_lost();
    /// A sync of the directory covers the changes of names up to this sequence.
    void sync_names(std::uint64_t up_to) { remove_all(directory_.sync(up_to)); }
    /// The same for the names of one file, and every change of names before them.
    void sync_names_of(std::uint32_t inode, std::uint64_t up_to) {
        remove_all(directory_.sync_names_of(inode, up_to));
    }
    /// The file is deleted. Errors that were not reported yet never will be.
    void remove(std::uint32_t inode);
    /// The process is dead: closes its files, and frees those whose create never happened.
    void close_all();
    /// Power fails. Returns how many changes of names were lost; see Directory::lose_power().
    std::uint64_t lose_names(NamesFate fate, bool in_order, broker::Random& random) {
        return directory_.lose_power(fate, in_order, random);
    }
    /// After a power loss: the machine sees the durable names and reads the durable bytes, and the
    /// watcher is notified of each file that is left.
    void read_from_media();
    /// These files take the place of all others, durably. Requires that nothing is in flight.
    void replace(const DiskImage& image);
    /// See broker::Disk::machine_start().
    [[nodiscard]] std::uint64_t machine_start() const { return machine_start_; }

    /// The files as a power loss would leave them that keeps exactly what is durable.
    [[nodiscard]] DiskImage image() const;
    /// Whether image() would return this one.
    [[nodiscard]] bool is_like(const DiskImage& image) const;
    /// By name, what the machine reads of each file now, cached or not, damage included; without
    /// its zeros_at_end().
    [[nodiscard]] std::vector<std::pair<std::string, Bytes>> readable() const;
    /// Errors that the next syncs of these files report.
    [[nodiscard]] const OwedErrors& owed_errors() const { return faults_.owed; }
    /// Whether some file reads as something else than was written to it.
    [[nodiscard]] bool is_damaged() const;
    [[nodiscard]] const SharedBytes& durable_bytes(std::uint32_t inode) const {
        return contents_.at(inode).durable.written;
    }
    /// All sectors of zeros at the end of a file, as a file system that compresses reports them.
    /// While a fault could strike a read of them: without their first MiB, and behind all damage.
    [[nodiscard]] broker::UnwrittenEnd zeros_at_end(std::string_view name) const;
    /// By inode; empty for files that were removed.
    [[nodiscard]] std::vector<SharedBytes> all_durable_bytes() const;
    /// Bytes of all files as a booting node would read them.
    [[nodiscard]] std::uint64_t image_bytes() const;
    /// Spills the files that are closed, and the page file.
    void spill(SpillFile& file) const;

private:
    void remove_all(const std::vector<std::uint32_t>& inodes);
    /// Returns whether the file is closed and has no name, so that its space is free now.
    bool free_if_orphaned(std::uint32_t inode);
    /// Removes the files without a name, and tells the watcher what the others contain.
    void keep_named();

    std::uint32_t node_;
    const DiskSpec& spec_;
    DiskWatcher& watcher_;
    DiskFaults& faults_;
    FileContents contents_;
    Directory directory_;
    std::vector<std::uint32_t> replaced_;  // by a create of their name; they still take space
    MemoryPages page_file_;
    std::uint64_t machine_start_ = 1;
};

}  // namespace brokersim
