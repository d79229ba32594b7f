// CrashImages: all the images that a power loss may leave of a simulated disk at one instant.
//
// A unit is an unsynced change of a file's size, or the part of an unsynced write that lies in one
// block of 512 bytes. The units of one write in one sector survive together. The images are all
// combinations of four choices:
//   sectors     of up to 10 unsynced sectors, every subset survives; of more, each prefix, each
//               suffix, all but one, only one, and 64 subsets drawn from the seed
//   file sizes  files that grew have their new size or their old one
//   torn write  one lost unit of a write in flight is torn, in each of the ways of UnitFate
//   names       of up to 4 unsynced directory operations, every subset survives; of more, each
//               prefix and all but one; if a journal keeps them in order, each prefix
#pragma once

#include "sim/devices/virtual_disk.h"

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

enum class UnitFate : std::uint8_t {
    lost,
    kept,
    cut,       // the new bytes up to a cut, then the old ones
    cut_by_8,  // the same, with the cut at a multiple of eight bytes
    zeros,
    garbage,  // without power-safe overwrite, it fills the whole block
};

/// The unsynced changes that survive a power loss. They identify an image.
struct Survivors {
    std::vector<UnitFate> units;  // by file, then in the order of the changes
    bool grown = true;            // false: files that grew are back at their old size
    std::vector<bool> names;      // by directory operation

    friend bool operator==(const Survivors&, const Survivors&) = default;
};

class CrashImages {
public:
    static constexpr std::size_t all_sectors_max = 10;
    static constexpr std::size_t all_names_max = 4;
    static constexpr std::size_t drawn_subsets = 64;

    /// Stops the disk, which must outlive this object and cannot be used again. seed: decides the
    /// cuts, the garbage and the drawn subsets. unread_suffix: files whose names end with it are
    /// empty in every image, because nothing reads them after a crash.
    CrashImages(VirtualDisk& disk, std::uint64_t seed, std::string_view unread_suffix);

    /// An image is shaped if its surviving sectors are a prefix, a suffix, all but one or only one.
    enum class Which : std::uint8_t { all, shaped };
    using Visitor = std::function<void(bool is_shaped)>;
    /// Selects one image after the other, and calls the visitor for each.
    void visit(Which which, const Visitor& visitor);
    /// Selects one image. Returns false if the disk has other numbers of units or names.
    bool select(const Survivors& survivors);

    // These describe the selected image.
    [[nodiscard]] const Survivors& survivors() const { return survivors_; }
    /// Depends only on the names and contents of the files.
    [[nodiscard]] std::uint64_t hash() const { return hash_; }
    [[nodiscard]] DiskImage image() const;
    /// A line for each unsynced change, with its fate.
    [[nodiscard]] std::vector<std::string> describe() const;
    [[nodiscard]] std::size_t unsynced_sectors() const { return sectors_; }
    /// Whether there are too many unsynced sectors or names to visit every subset.
    [[nodiscard]] bool is_sampled() const;

private:
    struct Unit {
        std::size_t file;    // index into files_
        std::size_t sector;  // counts the unsynced sectors of all files
        std::uint64_t offset;
        ByteSpan data;  // empty: `offset` is the new size of the file
        bool in_flight;
    };
    /// Most changes are near the end of a file. Only that tail is built and hashed for each image.
    struct File {
        std::uint32_t inode;
        const FileBytes* durable;
        std::uint64_t tail_offset = 0;  // a multiple of the block size
        std::uint64_t head_hash = 0;    // of the bytes before the tail
        std::uint64_t name_hash = 0;
        bool has_units = false;
        Bytes tail = {};
        std::uint64_t size = 0;
        std::uint64_t first_lost = 0;  // the lowest offset of a write that did not survive whole
    };

    void select_names(const std::vector<bool>& names);
    void add_file(std::uint32_t inode, std::uint64_t name_hash);
    void visit_sizes(const Visitor& visitor, bool is_shaped);
    void visit_torn(const Visitor& visitor, bool is_shaped);
    /// Applies survivors_ to the files. Returns whether a file has grown, or would have.
    bool build();
    static void reset(File& file);
    /// Ends the file at its size, and returns its part of the image's hash.
    static std::uint64_t finish(File& file);
    void apply(const Unit& unit, UnitFate fate);

    const DiskFiles& disk_;
    std::uint64_t last_completed_;  // later changes were in flight
    std::uint64_t seed_;
    std::string_view unread_suffix_;

    Survivors survivors_;
    Directory::Names names_;
    std::vector<File> files_;  // those that are read, by ascending inode
    std::vector<Unit> units_;
    std::size_t sectors_ = 0;
    std::uint64_t fixed_hash_ = 0;  // of the names, and of the files without units
    std::uint64_t hash_ = 0;
};

}  // namespace brokersim
