// OperationQueue: the submitted operations of a PosixDisk, and the system calls that perform them.
//
// An operation is performed when complete() is called for it. So the owner of the event loop
// decides where it blocks, and completions have the order of these calls.
//
// sync is fsync, sync_dir is fsync of the directory. POSIX.1-2017 leaves the effect to the
// implementation; on Linux file systems the storage device is flushed, fsync(2). A failed sync is
// never retried here: the kernel may have dropped the pages (Rebello et al., ATC'20).
#pragma once

#include "broker_core/env/disk_queue.h"
#include "broker_core/posix/open_files.h"
#include "broker_core/posix/posix_directory.h"
#include "broker_core/server/space_reserve.h"

#include <deque>
#include <string>

namespace broker::posix {

struct Operation {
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

    OpId id;
    Kind kind = Kind::sync;
    FileHandle file{};
    std::uint64_t offset = 0;  // truncate, allocate: the size
    std::uint64_t length = 0;  // read: the maximum number of bytes
    Bytes data{};
    std::string from{};  // create, remove, read: the name
    std::string to{};
    bool then_syncs = false;  // of a write
};

class OperationQueue final : public DiskQueue {
public:
    /// The references must outlive the queue. Pending operations are discarded with it.
    OperationQueue(PosixDirectory& directory, OpenFiles& files, server::SpaceReserve& reserve)
        : directory_{directory}, files_{files}, reserve_{reserve} {}

    void submit(Operation op);
    /// Performs the pending operation at `place`, counted from the oldest, and blocks until it is
    /// done.
    DiskDone complete(std::size_t place);
    /// The bytes that pending allocations of essential files ask for.
    [[nodiscard]] std::uint64_t essential_allocations() const;

    // DiskQueue
    [[nodiscard]] std::size_t pending() const override { return pending_.size(); }
    [[nodiscard]] bool is_backed_up() const override { return pending_bytes_ >= backlog_bytes_max; }
    DiskDone wait() override { return complete(0); }

private:
    static constexpr std::size_t backlog_bytes_max = std::size_t{8} << 20U;

    [[nodiscard]] server::SpaceDemand demand_of(const Operation& op) const;
    // These return 0 or errno.
    int perform_with_reserve(const Operation& op);
    int perform(const Operation& op);
    int perform_on_file(const Operation& op);
    void report(const Operation& op, int error);

    PosixDirectory& directory_;
    OpenFiles& files_;
    server::SpaceReserve& reserve_;
    std::deque<Operation> pending_;
    std::size_t pending_bytes_ = 0;  // the data of all pending writes
};

}  // namespace broker::posix
