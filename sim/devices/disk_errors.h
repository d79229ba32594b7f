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

/// The kinds of disk operation that errors distinguish.
enum class DiskWork : std::uint8_t {
    write,  // a write into allocated space
    grow,   // a write that needs further space
    allocate,
    sync,  // a file sync that has to allocate space
    sync_in_place,
    sync_names,
    create,
    rename,
    read,
    remove,
    resize,  // a size change that needs no new space
};
inline constexpr std::size_t disk_work_count = 11;

enum class DiskErrorKind : std::uint8_t {
    sync_error,
    write_error,
    file_error,
    read_error,
    short_write,
    short_read,
    disk_full,
};

/// Which operations a full disk rejects.
enum class FullAt : std::uint8_t {
    any,    // writes that need space, creates, renames
    write,  // writes only
    sync,   // space is allocated only by a sync
    create,
    rename,
};

/// Which operations a file_error strikes. Each may take effect although it fails.
enum class ErrorAt : std::uint8_t {
    any,  // a random one of the others
    create,
    rename,
    remove,
    resize,  // truncations and allocations
    directory_sync,
};

/// How many operations fail.
enum class Strikes : std::uint8_t { once, all };

/// When pages fail to reach the media.
enum class During : std::uint8_t {
    sync,       // during a sync, which reports it (except with SyncFailure::late)
    writeback,  // after a write completed; the next sync of the file reports it
};

struct DiskError {
    std::uint32_t element = 0;
    DiskErrorKind kind = DiskErrorKind::write_error;
    FullAt full_at = FullAt::any;  // disk_full
    Strikes strikes = Strikes::once;
    During during = During::sync;     // sync_error
    std::uint32_t nth = 1;            // sync_error: fails the nth sync of a file from now on
    ErrorAt error_at = ErrorAt::any;  // for file_error: the operation that fails
};

/// The errors that strike one operation.
struct DiskStrike {
    broker::DiskOutcome outcome = broker::DiskOutcome::ok;
    std::vector<std::uint32_t> elements;  // the faults that caused it; each alone would suffice
};

class DiskErrors {
public:
    void add(const DiskError& error) { errors_.push_back(Active{error, {}}); }
    void remove(std::uint32_t element);
    [[nodiscard]] bool has(std::uint32_t element) const;
    [[nodiscard]] bool any() const { return !errors_.empty(); }

    /// Returns the errors that strike an operation as it completes. inode: its file, if it has one.
    /// covers: for a sync, whether it has any change to make durable.
    DiskStrike strike(DiskWork work, std::uint32_t inode, bool covers) {
        ++met_[static_cast<std::size_t>(work)];
        covering_syncs_ += covers ? 1U : 0U;
        return any() ? strike_by_errors(work, inode, covers) : DiskStrike{};
    }
    /// Applies short_read or short_write faults to an operation of `length` bytes. Returns how many
    /// bytes are missing at its end: 0 without a fault, and never all of them.
    std::uint64_t cut_short(DiskErrorKind kind, std::uint64_t length, broker::Random& random);
    /// Returns the faults that fail the immediate writeback of a completed write.
    std::vector<std::uint32_t> strike_writeback();
    /// Counts an error that is reported to the node, and marks its faults as effective.
    void report(const std::vector<std::uint32_t>& elements,
                broker::DiskOutcome outcome = broker::DiskOutcome::io_error);
    /// Counts an operation that fails because the disk is full, without any fault.
    void report_full(DiskWork work);
    /// Records that a failed sync undid completed writes.
    void mark_rolled_back() { rolled_back_ = true; }
    /// Returns whether mark_rolled_back() was called since the last call.
    bool take_rolled_back() { return std::exchange(rolled_back_, false); }
    /// Marks faults as effective although no error was reported.
    void mark_effective(const std::vector<std::uint32_t>& elements);
    /// The number of disk operations so far that an error of this kind could have hit.
    [[nodiscard]] std::uint64_t chances(const DiskError& error) const;
    /// The number of syncs that a sync error could have hit. For a writeback error, only syncs with
    /// data to write count. For an nth-sync error, it is the number of files that reached n syncs
    /// while the error was active.
    [[nodiscard]] std::uint64_t sync_chances(const DiskError& error) const;
    /// The number of I/O errors reported so far. refused() counts the ENOSPC errors.
    [[nodiscard]] std::uint64_t reported() const { return reported_; }
    [[nodiscard]] std::uint64_t refused() const { return refused_; }
    /// Removals and resizes that failed, and may have left their space in use.
    [[nodiscard]] std::uint64_t failed_cleanups() const {
        return failed_[static_cast<std::size_t>(DiskWork::remove)] +
               failed_[static_cast<std::size_t>(DiskWork::resize)];
    }
    /// Returns the faults that took effect since the last call.
    std::vector<std::uint32_t> take_effective();

private:
    struct Count {
        std::uint32_t inode = 0;
        std::uint32_t syncs = 0;
    };
    struct Active {
        DiskError error;
        std::vector<Count> counts;  // syncs per file, if the error waits for an nth sync
    };
    static bool reaches_nth_sync(Active& active, std::uint32_t inode);
    DiskStrike strike_by_errors(DiskWork work, std::uint32_t inode, bool covers);
    static bool strikes(Active& active, DiskWork work, std::uint32_t inode, bool covers);

    std::vector<Active> errors_;
    std::array<std::uint64_t, disk_work_count> met_{};  // completed operations, by kind
    std::array<std::uint64_t, disk_work_count> failed_{};
    std::uint64_t covering_syncs_ = 0;  // syncs that had data to write
    std::vector<std::uint32_t> effective_;
    std::uint64_t reported_ = 0;
    std::uint64_t refused_ = 0;
    bool rolled_back_ = false;
};

}  // namespace brokersim
