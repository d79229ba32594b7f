// The errors that one simulated disk reports while faults are active, and which fault caused each.
//
// An error strikes operations of its kind as they complete: the next one, or all of them until it
// is lifted. The disk decides what a failed operation leaves, and whether it is reported at once:
// some errors are reported only by a later sync.
#pragma once

#include "broker_core/base/random.h"
#include "broker_core/env/disk.h"
#include "faults/fault.h"

#include <array>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

namespace brokersim {

/// Operations, as far as errors tell them apart.
enum class DiskWork : std::uint8_t {
    write,  // into space that the file has
    grow,   // a write that needs further space
    allocate,
    sync,  // of a file, with something that has no space yet
    sync_in_place,
    sync_names,
    create,
    rename,
    read,
    remove,
    resize,  // without a need for space
};
inline constexpr std::size_t disk_work_count = 11;

struct DiskError {
    std::uint32_t element = 0;
    FaultKind kind = FaultKind::write_error;  // or any other of these in faults/disk_errors.cpp
    FullAt full_at = FullAt::any;             // disk_full
    Strikes strikes = Strikes::once;
    During during = During::sync;  // sync_error
    std::uint32_t nth = 1;         // sync_error: the nth sync of a file, from when it is added on
    ErrorAt error_at = ErrorAt::any;  // file_error
};

/// The errors that strike one operation.
struct DiskStrike {
    broker::DiskOutcome outcome = broker::DiskOutcome::ok;
    std::vector<std::uint32_t> elements;  // behind it; each alone would have sufficed
};

class DiskErrors {
public:
    void add(const DiskError& error) { errors_.push_back(Active{error, {}}); }
    void remove(std::uint32_t element);
    [[nodiscard]] bool has(std::uint32_t element) const;
    [[nodiscard]] bool any() const { return !errors_.empty(); }

    /// An operation of this kind completes, on this file if it has one: what strikes it.
    /// covers: of a sync, whether there is anything that it should make durable.
    DiskStrike strike(DiskWork work, std::uint32_t inode, bool covers) {
        ++met_[static_cast<std::size_t>(work)];
        covering_syncs_ += covers ? 1U : 0U;
        return any() ? strike_by_errors(work, inode, covers) : DiskStrike{};
    }
    /// A read or write of `length` bytes may be cut short. Returns how many bytes are missing at
    /// its end, at least one and never all; 0: it is not struck.
    std::uint64_t cut_short(FaultKind kind, std::uint64_t length, broker::Random& random);
    /// A write completed and is written back at once. Returns the elements that make the writeback
    /// fail.
    std::vector<std::uint32_t> strike_writeback();
    /// An error is reported to the node: these elements took effect.
    void report(const std::vector<std::uint32_t>& elements,
                broker::DiskOutcome outcome = broker::DiskOutcome::io_error);
    /// An operation that nothing has struck fails because the disk's capacity is used up.
    void report_full(DiskWork work);
    /// The failed sync undid what the machine had written.
    void mark_rolled_back() { rolled_back_ = true; }
    /// Whether a sync did so since the last call.
    bool take_rolled_back() { return std::exchange(rolled_back_, false); }
    /// These elements took effect without an error.
    void mark_effective(const std::vector<std::uint32_t>& elements);
    /// How many operations the kind of error could have struck so far.
    [[nodiscard]] std::uint64_t chances(const DiskError& error) const;
    /// The same of a sync error: if it strikes in writeback, syncs that had anything to write; if
    /// it waits for an nth sync, the files that had so many while it was in force.
    [[nodiscard]] std::uint64_t sync_chances(const DiskError& error) const;
    /// Errors reported so far; a lack of space is none, and counted apart.
    [[nodiscard]] std::uint64_t reported() const { return reported_; }
    [[nodiscard]] std::uint64_t refused() const { return refused_; }
    /// Removals and resizes that failed, and may have left their space in use.
    [[nodiscard]] std::uint64_t failed_cleanups() const {
        return failed_[static_cast<std::size_t>(DiskWork::remove)] +
               failed_[static_cast<std::size_t>(DiskWork::resize)];
    }
    /// Elements that struck since the last call.
    std::vector<std::uint32_t> take_effective();

private:
    struct Count {
        std::uint32_t inode = 0;
        std::uint32_t syncs = 0;
    };
    struct Active {
        DiskError error;
        std::vector<Count> counts;  // if it waits for an nth sync
    };
    static bool is_turn(Active& active, std::uint32_t inode);
    DiskStrike strike_by_errors(DiskWork work, std::uint32_t inode, bool covers);
    static bool strikes(Active& active, DiskWork work, std::uint32_t inode, bool covers);

    std::vector<Active> errors_;
    std::array<std::uint64_t, disk_work_count> met_{};  // operations, by kind
    std::array<std::uint64_t, disk_work_count> failed_{};
    std::uint64_t covering_syncs_ = 0;  // of these, syncs with something to write
    std::vector<std::uint32_t> effective_;
    std::uint64_t reported_ = 0;
    std::uint64_t refused_ = 0;
    bool rolled_back_ = false;
};

}  // namespace brokersim
