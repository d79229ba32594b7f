// PosixDisk: implements env/disk.h for one directory of real files, with blocking system calls.
//
// An operation is queued when it is submitted, and performed when complete() is called for it. So
// the owner of the event loop decides where it blocks, and completions have the order of these
// calls.
//
// A new file is created under a private name ("+1", which is no valid name in env/disk.h) and
// renamed when its create completes. Opening the final name with O_TRUNC would discard the content
// of a replaced file before the new name is durable; unlinking it first would leave a moment
// without either file. env/disk.h permits neither. Files that a crash leaves under private names
// are removed when the directory is opened again.
//
// sync is fsync, sync_dir is fsync of the directory. POSIX.1-2017 leaves the effect to the
// implementation; on Linux file systems the storage device is flushed, fsync(2). A failed sync is
// never retried here: the kernel may have dropped the pages (Rebello et al., ATC'20).
#pragma once

#include "broker_core/env/disk.h"
#include "broker_core/env/disk_queue.h"
#include "broker_core/posix/disk_failures.h"
#include "broker_core/posix/open_files.h"
#include "broker_core/posix/posix_page_file.h"
#include "broker_core/posix/space_reserve.h"

#include <deque>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace broker::posix {

class PosixDisk final : public Disk, public DiskQueue {
public:
    /// directory: must exist. It is kept open and locked for the lifetime of the object. Errors:
    /// not_found (no such directory), busy (another process uses it), io_error.
    static Result<std::unique_ptr<PosixDisk>> open(std::string directory);
    /// Pending operations are discarded.
    ~PosixDisk() override;

    // Disk
    std::vector<std::string> list() override;
    /// Uses the last list() until an operation of this object changes a name.
    std::vector<std::string> list_with_prefix(std::string_view prefix) override;
    Result<Bytes> read(std::string_view name, std::uint64_t offset) override;
    void read(OpId op, std::string_view name, std::uint64_t offset, std::uint64_t length) override;
    [[nodiscard]] UnwrittenEnd unwritten_end(std::string_view name) override;
    void drop_cached(std::string_view name) override;
    void release_zeros(std::string_view name, std::uint64_t offset) override;
    [[nodiscard]] std::uint64_t machine_start() const override { return machine_start_; }
    FileHandle create(OpId op, std::string_view name) override;
    FileHandle reopen(std::string_view name) override;
    void close(FileHandle file) override { files_.close(file); }
    void mark_essential(FileHandle file) override { files_.at(file).essential = true; }
    [[nodiscard]] std::uint64_t spare_reserve_bytes() const override;
    void write(OpId op, FileHandle file, std::uint64_t offset, ByteSpan data) override;
    void truncate(OpId op, FileHandle file, std::uint64_t size) override;
    void allocate(OpId op, FileHandle file, std::uint64_t size) override;
    void sync(OpId op, FileHandle file) override;
    void rename(OpId op, std::string_view from, std::string_view to) override;
    void remove(OpId op, std::string_view name) override;
    void sync_dir(OpId op) override;

    /// New names count as essential, too. A size of 0 keeps the space that an earlier start has
    /// left.
    void keep_reserve(const ReserveSize& size) override {
        reserve_.open(directory_descriptor_, size);
    }
    /// All but a lack of space, which the logs handle.
    [[nodiscard]] DiskFailures& failures() { return failures_; }
    [[nodiscard]] std::size_t open_files() const { return files_.count(); }
    // DiskQueue
    [[nodiscard]] std::size_t pending() const override {
        return overtaken_.size() + pending_.size();
    }
    [[nodiscard]] bool is_backed_up() const override { return pending_bytes_ >= backlog_bytes_max; }
    DiskDone wait() override { return complete(); }

    [[nodiscard]] bool is_removal(std::size_t place) const {
        return place < overtaken_.size() ||
               pending_[place - overtaken_.size()].kind == Kind::remove;
    }
    /// The place of the oldest operation other than a removal, or of an earlier removal of a file
    /// that this operation names; pending() if there are only removals.
    [[nodiscard]] std::size_t oldest_urgent();
    /// Performs the pending operation at `place`, counted from the oldest, and blocks until it is
    /// done.
    DiskDone complete(std::size_t place = 0);

private:
    enum class Kind : std::uint8_t {
        create,
        write,
        truncate,
        allocate,
        sync,
        rename,
        remove,
        sync_dir,
        read
    };
    struct Op {
        OpId id;
        Kind kind = Kind::sync;
        FileHandle file;
        std::uint64_t offset = 0;  // truncate, allocate: the size
        Bytes data;
        std::string from;  // create, remove, read: the name
        std::string to;
        std::uint64_t length = 0;  // read: the maximum number of bytes
        std::optional<int> error;  // remove: its result, if it was performed before its turn
    };
    static constexpr std::size_t backlog_bytes_max = std::size_t{8} << 20U;
    static constexpr const char* private_page_file = "+pages";

    PosixDisk(std::string directory, int descriptor)
        : directory_{std::move(directory)},
          directory_descriptor_{descriptor},
          machine_start_{boot_id()} {
        offer(page_file_);
    }

    /// Linux draws another id at each start of the machine. 0: it has none.
    static std::uint64_t boot_id();

    void remove_private_names();
    /// Returns at most `length` bytes. Errors: not_found, io_error.
    [[nodiscard]] Result<Bytes> read_bytes(std::string_view name, std::uint64_t offset,
                                           std::uint64_t length);
    [[nodiscard]] std::vector<std::string> all_names() const;
    /// For an operation on an open file.
    void submit(Op op);
    Op take(std::size_t place);
    /// Moves the removals at the front of pending_ to overtaken_.
    void set_removals_aside();
    /// Returns 0 or errno. If space is short, performs some removals among the first `overtaken`
    /// pending operations.
    int perform_with_removals(const Op& op, std::size_t overtaken);
    int perform_with_reserve(const Op& op);
    int perform(const Op& op);
    int perform_on_file(const Op& op);
    void report(const Op& op, int error);

    std::string directory_;
    int directory_descriptor_;
    std::uint64_t machine_start_;
    std::uint64_t created_ = 0;  // files so far, for their private names
    OpenFiles files_{directory_descriptor_};
    PosixPageFile page_file_{directory_descriptor_, private_page_file};
    SpaceReserve reserve_;
    DiskFailures failures_;
    // The oldest pending operations, all removals. Thousands may wait while others overtake them.
    std::deque<Op> overtaken_;
    std::multiset<std::string> overtaken_names_;
    std::deque<Op> pending_;         // the later ones
    std::size_t pending_bytes_ = 0;  // the data of all pending writes
    std::optional<std::vector<std::string>> listed_;
};

}  // namespace broker::posix
