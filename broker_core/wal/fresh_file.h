// A new file that is either absent or complete after any crash: temporary name, write, sync,
// rename.
//
// The caller syncs the directory after the rename; only then is the name durable. A full disk is no
// failure: the file is not in use yet, so rejected operations can be retried. The file stays open
// for as long as this object exists.
#pragma once

#include "broker_core/wal/open_file.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace broker::wal {

inline constexpr std::string_view temporary_suffix = ".tmp";

class FreshFile {
public:
    /// name: the final name. No operation is submitted before begin().
    FreshFile(std::string name, Disk& disk, OpIds& ops)
        : name_{std::move(name)}, disk_{&disk}, ops_{&ops} {}

    /// Creates the temporary file. Then call write() and allocate() as needed, and finally seal().
    void begin();
    /// See Disk::mark_essential(). Requires begin().
    void mark_essential();
    void write(std::uint64_t offset, ByteSpan data);
    void allocate(std::uint64_t size);
    /// Frees the memory of completed writes. Afterwards rejected operations cannot be retried.
    void forget_written();
    /// Ends the content: the sync is submitted once all writes and allocations have completed.
    void seal();
    /// Requires prepared().
    void rename();

    /// Returns whether the operation belongs to this file.
    bool on_disk_done(const DiskDone& done);

    /// Written and synced under its temporary name.
    [[nodiscard]] bool prepared() const { return phase_ >= Phase::prepared; }
    [[nodiscard]] bool rename_submitted() const { return phase_ >= Phase::renaming; }
    [[nodiscard]] bool renamed() const { return phase_ == Phase::renamed; }
    /// Whether a rename is in flight. No other operation may remove the file meanwhile.
    [[nodiscard]] bool is_renaming() const;
    /// Whether any operation is in flight.
    [[nodiscard]] bool is_busy() const;
    [[nodiscard]] bool failed() const { return failed_; }
    /// Whether the disk rejected an operation for lack of space and it has not succeeded since.
    [[nodiscard]] bool lacks_space() const { return wants_space_; }
    /// Retries the rejected operations, if any.
    void retry_rejected();
    /// If an allocation was rejected: halves it, but to no less than `least` bytes, and returns its
    /// new size. Call before retry_rejected().
    std::optional<std::uint64_t> shrink_allocation(std::uint64_t least);
    /// Lowers the rejected allocations to at most `size` bytes. Requires !is_busy().
    void limit_allocation(std::uint64_t size);
    [[nodiscard]] std::string temporary_name() const {
        return name_ + std::string{temporary_suffix};
    }
    [[nodiscard]] FileHandle handle() const { return file_.handle(); }

private:
    enum class Phase : std::uint8_t { idle, writing, syncing, prepared, renaming, renamed };
    enum class Kind : std::uint8_t { create, write, allocate };

    /// The operations that make up the file. Kept until the sync completes, since all may need a
    /// retry.
    struct Part {
        Kind kind = Kind::create;  // create: the first part
        std::uint64_t offset = 0;  // allocate: the size
        Bytes data;
        std::uint64_t written = 0;  // bytes already written, if the write was cut short
        OpId op;                    // in flight; 0: none
        bool done = false;
    };

    void add(Part part);
    void submit(Part& part);
    void on_part_done(Part& part, const DiskDone& done);
    void on_sync_done(DiskOutcome outcome);
    void on_rename_done(DiskOutcome outcome);
    void maybe_sync();
    /// The content is unreliable: all parts must be submitted again.
    void start_over();

    std::string name_;
    Disk* disk_;
    OpIds* ops_;
    OpenFile file_;
    Phase phase_ = Phase::idle;
    std::vector<Part> parts_;  // the create first
    OpId op_;                  // the sync or rename in flight; 0: none
    bool essential_ = false;
    bool sealed_ = false;
    bool failed_ = false;
    bool wants_space_ = false;
};

}  // namespace broker::wal
