// CrashImages: visits the disk images that a power loss at one crash point may leave.
//
// A unit is the part of one piece (a write or truncate that no completed sync covers) that lies in
// one 512-byte block of a file that a recovery would read. The units of one piece in one sector of
// the disk survive together. The images are all combinations of four choices:
//   sectors     of m <= 10 unsynced sectors, all 2^m subsets survive; of more: none, all, each
//               prefix, each suffix, all but one, only one, and 64 subsets drawn from the seed
//   file sizes  files that grew have their new size or their old one; if the disk commits data
//               before sizes, no file extends past bytes that were lost
//   torn write  the sector that was being written is new, old, a prefix of the new bytes (two
//               cuts), zeros, or garbage (in the written range with power-safe overwrite, else
//               in all 512 bytes)
//   names       of up to 4 unsynced directory operations, every subset survives; of more, each
//               prefix and all but one; if a journal keeps them in order, each prefix
// A buffer is patched from one image to the next, and the hash of an image is a sum over sectors
// whose contents were hashed before, so a repeated image costs no copy and no allocation.
#pragma once

#include "sim/enumerate/disk_state.h"

#include <array>
#include <cstdint>
#include <vector>

namespace brokersim::enumeration {

/// What a power loss leaves of one unit (the part of an unsynced write in one 512-byte block).
enum class Fate : std::uint8_t {
    lost,      // the old bytes
    kept,      // the new bytes
    cut,       // the new bytes up to a cut, then the old ones
    cut_by_8,  // like `cut`, but the tear is at a multiple of eight bytes
    zeros,     // zeros instead of the new bytes
    garbage,   // garbage instead of the new bytes
};
inline constexpr std::size_t fate_count = 6;

/// Which unsynced changes survive a power loss. With the crash point, this identifies a disk image.
struct Choice {
    std::vector<Fate> units;
    bool grown = true;                // files have grown as far as their data; false: old sizes
    std::vector<std::uint8_t> names;  // for each unsynced directory operation, whether it survived

    friend bool operator==(const Choice&, const Choice&) = default;
};

class CrashImages;

class ImageVisitor {
public:
    ImageVisitor() = default;
    ImageVisitor(const ImageVisitor&) = delete;
    ImageVisitor& operator=(const ImageVisitor&) = delete;
    virtual ~ImageVisitor() = default;
    /// Called for each image; returns whether to continue. shaped: the surviving sectors form one
    /// of the simple patterns (none, all, prefix, suffix, all but one, only one), perhaps with a
    /// torn sector.
    virtual bool visit(CrashImages& images, std::uint64_t hash, bool shaped) = 0;
};

class CrashImages {
public:
    static constexpr std::size_t exhaustive_units_max = 10;
    static constexpr std::size_t drawn_subsets = 64;
    static constexpr std::size_t all_names_max = 4;

    /// seed: decides where writes tear, the garbage bytes, and the random subsets of sectors.
    CrashImages(const NameTable& names, std::uint64_t seed, const DiskSpec& spec = {})
        : names_table_{names}, seed_{seed}, spec_{spec} {}

    /// Selects the crash point; `state` is the disk at that instant. Both arguments must outlive
    /// the visits.
    void look_at(DiskState& state, const IoTrace& trace);
    /// Which images to visit. shaped: only those whose surviving sectors form a simple pattern,
    /// such as a prefix, and no random subsets.
    enum class Families : std::uint8_t { all, shaped };
    /// Visits all images of these families; returns false if the visitor stopped.
    bool visit_all(ImageVisitor& visitor, Families families);

    /// Makes the image that `choice` describes the current one, and returns its hash. Writes and
    /// directory operations that `choice` does not list are lost.
    std::uint64_t choose(const Choice& choice);
    /// Chooses the image in which everything completed or in flight survives.
    std::uint64_t choose_all();
    std::uint64_t choose_nothing() { return choose(Choice{{}, false, {}}); }

    // Queries about the current image.
    [[nodiscard]] const Choice& choice() const { return choice_; }
    [[nodiscard]] std::size_t unsynced_sectors() const { return sectors_.size() - 1; }
    /// Whether there are too many unsynced sectors or names for visit_all() to try every subset.
    [[nodiscard]] bool is_sampled() const {
        return unsynced_sectors() > exhaustive_units_max ||
               (name_ops_.size() > all_names_max && !spec_.traits.sync_commits_names);
    }
    /// The current image, valid until another one is chosen.
    const Image& image();
    /// The position and size of one part of an unsynced write, for StatePlayer::story().
    struct UnitText {
        FileId file = 0;
        bool is_truncate = false;
        bool in_flight = false;
        std::uint64_t offset = 0;
        std::uint64_t bytes = 0;
    };
    [[nodiscard]] std::vector<UnitText> units() const;
    [[nodiscard]] const std::vector<NameOp>& name_ops() const { return name_ops_; }

private:
    struct Unit {
        std::uint32_t file = 0;  // index into files_
        std::uint32_t piece = 0;
        std::uint64_t offset = 0;
        std::uint32_t length = 0;
        std::uint32_t cut = 0;       // bytes kept by Fate::cut
        std::uint32_t cut_by_8 = 0;  // bytes kept by Fate::cut_by_8
        bool in_flight = false;
    };
    /// One possible content of a sector, given by what survives of each unsynced write to it.
    struct Variant {
        std::uint64_t key = 0;
        std::uint64_t hash = 0;
        std::array<std::byte, sector_bytes> bytes{};
    };
    /// A sector that at least one unsynced write or truncate changes.
    struct Touched {
        std::uint64_t number = 0;
        std::vector<std::uint32_t> units;  // indexes into units_, ascending
        std::vector<Variant> variants;
        std::size_t variants_used = 0;
        std::uint32_t current = 0;  // index into variants, for the current image
        std::uint32_t in_buffer = no_variant;
    };
    /// A file that a recovery reads, given the directory operations that survive in the current
    /// image.
    struct File {
        FileId id = 0;
        std::vector<Piece> pieces;  // unsynced writes and truncates; those in flight last
        std::uint32_t first_in_flight = 0;
        std::uint32_t first_unit = 0;
        std::uint32_t units = 0;
        std::vector<Touched> touched;
        std::size_t touched_used = 0;
        std::size_t last_touched = 0;       // index into touched
        std::uint64_t highest_touched = 0;  // the highest sector number in `touched`
        std::uint64_t untouched_hash = 0;   // hash of the sectors that no unit changes
        std::uint64_t size = 0;             // size in the current image
        std::uint64_t hash = 0;
        Bytes buffer;
        bool buffered = false;
        bool grows = false;
    };
    static constexpr std::uint32_t no_variant = UINT32_MAX;

    void choose_names(const std::vector<std::uint8_t>& survive);
    void add_file(FileId id);
    void cut_into_units(std::uint32_t place);
    Touched& touch(File& file, std::uint64_t number);
    void add_unit(File& file, Unit unit);
    [[nodiscard]] std::uint64_t compute_size(File& file) const;
    [[nodiscard]] std::uint32_t variant_of(File& file, Touched& touched);
    void fill_sector(const File& file, const Touched& touched, std::uint64_t visible,
                     std::byte* sector) const;
    std::uint64_t hash_now();
    void gather_sectors();
    /// Gives all unsynced writes to a sector the same fate, such as kept or lost.
    void set_fate(std::size_t sector, Fate fate);
    bool visit_units(ImageVisitor& visitor, Families families);
    bool visit_subset(ImageVisitor& visitor, bool shaped);
    bool visit_sizes(ImageVisitor& visitor, bool shaped);
    bool visit_torn(ImageVisitor& visitor, bool shaped);

    const NameTable& names_table_;
    std::uint64_t seed_;
    DiskSpec spec_;
    DiskState* state_ = nullptr;
    const IoTrace* trace_ = nullptr;
    std::vector<NameOp> name_ops_;  // unsynced directory operations; those in flight last
    Names shown_;                   // the directory of the current image
    std::vector<FileId> read_;      // the files in shown_ whose content a recovery reads
    std::vector<File> files_;
    std::size_t files_used_ = 0;
    std::vector<Unit> units_;
    /// For each unsynced sector, the index of its first element in units_; then units_.size().
    std::vector<std::size_t> sectors_;
    Choice choice_;
    Image image_;
    bool any_growth_ = false;  // an unsynced change has grown a file of the current image
};

}  // namespace brokersim::enumeration
