// DiskState: the durable, unsynced and in-flight operations of a disk at one crash point.
//
// The rules are those of contract/disk.h and the simulated disk: a sync covers what had completed
// when it was submitted, and names become durable with a sync of the directory. Unchanged contents
// are spans, so that thousands of states share the same bytes.
#pragma once

#include "sim/devices/virtual_disk.h"
#include "sim/enumerate/io_trace.h"

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

namespace brokersim::enumeration {

inline constexpr std::uint64_t sector_bytes = 512;
inline constexpr std::uint64_t page_bytes = 4096;

/// A file as a recovery reads it: `content`, then zeros up to `size`.
struct ImageFile {
    NameId name = 0;
    FileId file = 0;
    ByteSpan content;  // no longer than size
    std::uint64_t size = 0;
    std::uint64_t hash = 0;  // content_hash(content), if hash_known
    bool hash_known = false;
};

/// The disk on which a broker boots. The spans belong to the creator of the image.
struct Image {
    std::vector<ImageFile> files;  // each name once, in any order
    FileId next_file = 0;          // larger than any FileId in use
};

/// A change of a file's content that no completed sync covers.
struct Piece {
    std::uint64_t sequence = 0;  // the position of this change in the order of completions
    bool is_truncate = false;
    std::uint64_t offset = 0;  // where a write begins; for a truncate, the new size
    ByteSpan data;
};

struct FileState {
    ByteSpan durable;  // points into `own` or into a shared buffer
    std::uint64_t durable_size = 0;
    Bytes own;
    std::vector<Piece> pieces;       // ascending by sequence
    std::uint64_t durable_hash = 0;  // content_hash() of the durable bytes
    bool hash_known = false;
};

struct NameOp {
    std::uint64_t sequence = 0;
    IoKind kind = IoKind::create;
    NameId from = 0;
    NameId to = 0;
    FileId file = 0;
};

/// The file's content in the page cache: the durable bytes with all later writes applied.
Bytes cached_content(const FileState& file);

/// Maps each name to its file.
using Names = std::vector<std::pair<NameId, FileId>>;
void apply_name(Names& names, const NameOp& op);

class DiskState {
public:
    /// Sets the kind of disk for later operations; its capacity is ignored.
    void set_spec(const DiskSpec& spec) { spec_ = spec; }
    /// Starts with everything in the image durable and nothing in flight.
    void start_from(const Image& image);
    /// Applies one submission or completion. The trace's buffer must outlive the state.
    void apply(const IoTrace& trace, const IoEvent& event);
    void copy_from(const DiskState& other);

    /// The process dies. Operation i in flight happens as fates[i] says: 0, not at all; 1,
    /// completely; k + 1, a write up to its k-th page border. Nothing is in flight afterwards.
    void process_dies(const IoTrace& trace, const std::vector<std::uint32_t>& fates);
    /// The number of possible fates of an operation in flight.
    [[nodiscard]] std::uint32_t process_fates(const IoTrace& trace, std::size_t place) const;

    struct InFlight {
        std::uint32_t op = 0;  // index into the trace's operations
        /// A sync makes the changes up to this sequence number durable.
        std::uint64_t covers = 0;
    };
    [[nodiscard]] const std::vector<InFlight>& in_flight() const { return in_flight_; }
    [[nodiscard]] const std::vector<NameOp>& pending_names() const { return pending_names_; }
    [[nodiscard]] const Names& durable_names() const { return durable_names_; }
    [[nodiscard]] const Names& names() const { return names_; }
    [[nodiscard]] FileState& file(FileId id) { return files_[id]; }
    [[nodiscard]] const FileState& file(FileId id) const { return files_[id]; }
    [[nodiscard]] FileId next_file() const { return files_used_; }

    /// Makes syncs persist nothing, as on a disk that lies; for tests of the checks.
    void lie_about_syncs() { syncs_lie_ = true; }

private:
    void use_files(FileId count);
    void finish(const IoTrace& trace, const InFlight& done);
    void finish_name(NameOp op);
    void add_piece(FileId file, Piece piece);
    void make_durable(FileId file, std::uint64_t covers);
    /// Makes the first `count` pending name operations durable.
    void commit_names(std::size_t count);

    DiskSpec spec_;
    std::vector<FileState> files_;
    FileId files_used_ = 0;
    Names names_;
    Names durable_names_;
    std::vector<NameOp> pending_names_;  // ascending by sequence
    std::vector<InFlight> in_flight_;    // in order of submission
    std::uint64_t sequence_ = 0;
    bool syncs_lie_ = false;
};

/// The sum of the sector hashes of a content. Sectors of zeros add nothing.
std::uint64_t content_hash(ByteSpan content);
/// The hash of the sector that begins at number * sector_bytes.
std::uint64_t sector_hash(ByteSpan sector, std::uint64_t number);

}  // namespace brokersim::enumeration
