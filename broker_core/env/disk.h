// Disk: the storage operations of a node, and what their completions prove.
//
// An operation is submitted under an OpId and completes later with a DiskDone event of the same id.
// Completions arrive in any order. list() and the read() without an id are synchronous; only
// recovery and the creation of a partition use them. A node that serves clients submits its reads
// like every other operation.
//
// Durability contract, deliberately weaker than that of any file system we know:
//  - A completed write is visible to later reads on this machine, even after the process died. It
//    is NOT durable: a power loss may keep all of it, none of it, or any subset of its 512-byte
//    sectors, and a sector may itself be torn. A write may be cut short without an error: then its
//    last bytes were not written (DiskDone::missing).
//  - A completed sync(file) makes durable exactly those writes and truncates of the file that had
//    completed before the sync was SUBMITTED. Later ones need another sync.
//  - Names are separate from content: a created, renamed or removed name is durable only after a
//    sync_dir that was submitted after that operation completed. A file whose name was never made
//    durable vanishes at power loss, even if its content was synced.
//  - After a write or sync that reported an error, the file's content is unknown, and a later
//    successful sync proves nothing about it (PostgreSQL fsync errors, 2018; ATC'20).
//  - A create, rename, remove, truncate or allocate that reports io_error may have taken effect.
//  - A full disk rejects with no_space every operation that needs more space: new names, bytes that
//    no allocate() reserved, and the first sync of such bytes. A copy-on-write file system may also
//    reject writes and syncs of reserved bytes. After a rejected sync, bytes that were not durable
//    become so only if they are written again. If a create was rejected, every later operation on
//    that file is rejected too.
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/base/ids.h"
#include "broker_core/base/page_file.h"
#include "broker_core/base/result.h"

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace broker {

enum class DiskOutcome : std::uint8_t {
    ok,
    io_error,
    no_space,
    not_found,  // of a read: there is no file of that name
};

/// The completion of one submitted operation.
struct DiskDone {
    OpId op;
    DiskOutcome outcome;
    /// Of a write without an error: how many bytes at its end were not written; fewer than its
    /// length. A caller that needs them submits them again (POSIX.1-2017, pwrite).
    std::uint64_t missing = 0;
    /// Of a read without an error: the bytes read.
    Bytes content = {};
};

struct UnwrittenEnd {
    std::uint64_t begin = UINT64_MAX;  // from here to the end of the file
    std::uint64_t size_bytes = 0;
};

/// How much space a disk holds back for essential files (Disk::mark_essential).
struct ReserveSize {
    std::uint64_t bytes = 0;
    /// In addition, this many times the largest write so far: a start copies the last write of each
    /// log.
    std::uint64_t writes = 0;
    /// In addition, at most this much for entries that wait, once free space runs low.
    std::uint64_t entry_bytes = 0;
};

/// The storage of one node: a single flat directory. Names: [a-z0-9.-]{1,64}.
class Disk {
public:
    Disk() = default;
    Disk(const Disk&) = delete;
    Disk& operator=(const Disk&) = delete;
    virtual ~Disk() = default;

    /// All file names in ascending order.
    virtual std::vector<std::string> list() = 0;
    /// Those that begin with `prefix`. A start asks this for each partition.
    virtual std::vector<std::string> list_with_prefix(std::string_view prefix) {
        std::vector<std::string> names = list();
        std::erase_if(names, [&](const std::string& name) { return !name.starts_with(prefix); });
        return names;
    }
    /// Reads from `offset` bytes on. May return less than the rest of the file, but at least one
    /// byte if there is one. Errors: not_found; io_error if the byte at `offset` is unreadable or
    /// access is denied.
    virtual Result<Bytes> read(std::string_view name, std::uint64_t offset) = 0;
    /// Reads the whole file, with as many reads as it takes. Errors: as read().
    Result<Bytes> read_all(std::string_view name) {
        Bytes content;
        for (;;) {
            Result<Bytes> part = read(name, content.size());
            if (!part || part->empty()) {
                return part ? Result<Bytes>{std::move(content)} : std::move(part);
            }
            if (content.empty()) {
                content = std::move(*part);
            } else {
                content.insert(content.end(), part->begin(), part->end());
            }
        }
    }

    /// The end of a file that holds no data: it was never written, or the file system stores no
    /// blocks of zeros. It reads as zeros, so a start can skip it. By default unknown.
    [[nodiscard]] virtual UnwrittenEnd unwritten_end(std::string_view name) {
        (void)name;
        return {};
    }

    /// Submits a read of `length` >= 1 bytes from `offset` on. It may return less, but at least one
    /// byte if there is one. The content is that of some instant before the read completes.
    virtual void read(OpId op, std::string_view name, std::uint64_t offset,
                      std::uint64_t length) = 0;
    /// Makes later reads of the file return what the media hold, not the copy that the machine
    /// keeps in memory. Without it, a second read after a wrong one returns the same wrong bytes.
    /// Synchronous, and slow: for doubtful reads only. By default it does nothing.
    virtual void drop_cached(std::string_view name) { (void)name; }
    /// Identifies the time since the machine last lost power, or the disk's content was replaced:
    /// everything written since then can be read back, synced or not, unless the media fail. 0, the
    /// default: unknown; then every start of a broker reads its whole log.
    [[nodiscard]] virtual std::uint64_t machine_start() const { return 0; }
    /// Where a broker may put memory that it seldom reads; nullptr: nowhere.
    [[nodiscard]] PageFile* page_file() const { return page_file_; }

    /// Creates an empty file, replacing any file of that name, and opens it for writing. The handle
    /// survives renames and stays valid until close() or the end of the incarnation.
    virtual FileHandle create(OpId op, std::string_view name) = 0;
    /// Opens an existing file for writing, synchronously, and keeps its content. The handle is
    /// valid for as long as one of create().
    virtual FileHandle reopen(std::string_view name) = 0;
    /// Gives a handle back. Operations that were submitted on it complete as usual; no other may
    /// follow, and the disk may use the same handle for another file. The number of open files is
    /// limited, and a removed file keeps its space while it is open. By default the file stays open
    /// until the incarnation ends.
    virtual void close(FileHandle file) { (void)file; }
    /// Asks the disk to hold back this much space from now on. By default it does nothing.
    virtual void keep_reserve(const ReserveSize& size) { (void)size; }

    /// Tells that the broker needs this file to start or to free space. A disk that keeps space in
    /// reserve spends it on such files. By default it does nothing.
    virtual void mark_essential(FileHandle file) { (void)file; }
    /// How much of that reserve essential files of log entries may take. It excludes the part for
    /// starts and bases, and the allocations in flight. By default none.
    [[nodiscard]] virtual std::uint64_t spare_reserve_bytes() const { return 0; }
    /// Writes `data` at `offset` bytes and extends the file if needed (a gap reads as zeros).
    virtual void write(OpId op, FileHandle file, std::uint64_t offset, ByteSpan data) = 0;
    /// Submits a write and then a sync of the file as one operation, which saves the node a step.
    /// An error may be that of either part. A write that is cut short is not synced. Returns false,
    /// as by default, if the disk does not do so; then nothing is submitted.
    [[nodiscard]] virtual bool try_write_and_sync(OpId /*op*/, FileHandle /*file*/,
                                                  std::uint64_t /*offset*/, ByteSpan /*data*/) {
        return false;
    }
    /// Sets the size in bytes. New bytes read as zeros until the machine loses power.
    virtual void truncate(OpId op, FileHandle file, std::uint64_t size) = 0;
    /// Truncates an existing file that is not open, and thereby releases space that an allocate()
    /// reserved after `size`.
    virtual void truncate_closed(OpId op, std::string_view name, std::uint64_t size) {
        FileHandle const file = reopen(name);
        truncate(op, file, size);
        close(file);
    }
    /// Reserves space for the first `size` bytes of the file and extends it to that size if it is
    /// shorter (new bytes read as zeros). Later writes into this range do not fail for lack of
    /// space (except as above), nor does a sync that covers only such writes. If rejected with
    /// no_space, it changed nothing.
    virtual void allocate(OpId op, FileHandle file, std::uint64_t size) = 0;
    virtual void sync(OpId op, FileHandle file) = 0;
    /// Atomically renames `from` to `to` and replaces any file of that name.
    virtual void rename(OpId op, std::string_view from, std::string_view to) = 0;
    virtual void remove(OpId op, std::string_view name) = 0;
    virtual void sync_dir(OpId op) = 0;

protected:
    /// Call before a broker uses the disk. The file must exist for as long as this object.
    void offer(PageFile& page_file) { page_file_ = &page_file; }

private:
    PageFile* page_file_ = nullptr;
};

/// Allocates the operation ids of one incarnation.
class OpIds {
public:
    /// start: the ids are start + 1, start + 2, ..., so that users of the same disk can have
    /// disjoint ranges.
    explicit OpIds(std::uint64_t start = 0) : last_{start} {}

    /// The id that draw() will return.
    [[nodiscard]] OpId peek() const { return OpId{last_.value() + 1}; }
    OpId draw() {
        ++last_;
        return last_;
    }

private:
    OpId last_;
};

}  // namespace broker
