// PosixDisk: implements env/disk.h for one directory of real files, with blocking system
// calls.
//
// A new file is created under a private name ("+1", which is no valid name in env/disk.h) and
// renamed when its create completes. Opening the final name with O_TRUNC would discard the content
// of a replaced file before the new name is durable; unlinking it first would leave a moment
// without either file. env/disk.h permits neither. Files that a crash leaves under private
// names are removed when the directory is opened again.
#pragma once

#include "broker_core/env/disk.h"
#include "broker_core/posix/open_files.h"
#include "broker_core/posix/operation_queue.h"
#include "broker_core/posix/posix_directory.h"
#include "broker_core/posix/posix_page_file.h"
#include "broker_core/posix/posix_reserve_file.h"
#include "broker_core/server/space_reserve.h"

#include <memory>
#include <string>
#include <vector>

namespace broker::posix {

class PosixDisk final : public Disk {
public:
    /// directory: must exist. It is kept open and locked for the lifetime of the object. Errors:
    /// not_found (no such directory), busy (another process uses it), io_error.
    static Result<std::unique_ptr<PosixDisk>> open(std::string directory);

    // Disk
    std::vector<std::string> list() override { return directory_.list(); }
    std::vector<std::string> list_with_prefix(std::string_view prefix) override {
        return directory_.list_with_prefix(prefix);
    }
    Result<Bytes> read(std::string_view name, std::uint64_t offset) override;
    void read(OpId op, std::string_view name, std::uint64_t offset, std::uint64_t length) override;
    [[nodiscard]] UnwrittenEnd unwritten_end(std::string_view name) override {
        return directory_.unwritten_end(name);
    }
    void drop_cached(std::string_view name) override { directory_.drop_cached(name); }
    [[nodiscard]] std::uint64_t machine_start() const override { return machine_start_; }
    FileHandle create(OpId op, std::string_view name) override;
    FileHandle reopen(std::string_view name) override;
    void close(FileHandle file) override { files_.close(file); }
    void keep_reserve(const ReserveSize& size) override { reserve_.keep(size); }
    void mark_essential(FileHandle file) override { files_.at(file).essential = true; }
    [[nodiscard]] std::uint64_t spare_reserve_bytes() const override;
    void write(OpId op, FileHandle file, std::uint64_t offset, ByteSpan data) override;
    [[nodiscard]] bool try_write_and_sync(OpId op, FileHandle file, std::uint64_t offset,
                                          ByteSpan data) override;
    void truncate(OpId op, FileHandle file, std::uint64_t size) override;
    void allocate(OpId op, FileHandle file, std::uint64_t size) override;
    void sync(OpId op, FileHandle file) override;
    void rename(OpId op, std::string_view from, std::string_view to) override;
    void remove(OpId op, std::string_view name) override;
    void sync_dir(OpId op) override;

    [[nodiscard]] OperationQueue& queue() { return queue_; }
    [[nodiscard]] DiskFailures& failures() { return directory_.failures(); }
    [[nodiscard]] std::size_t open_files() const { return files_.count(); }

private:
    static constexpr const char* private_page_file = "+pages";

    PosixDisk(std::string directory, int descriptor);

    PosixDirectory directory_;
    std::uint64_t machine_start_;
    std::uint64_t created_ = 0;  // files so far, for their private names
    OpenFiles files_{directory_.descriptor()};
    PosixPageFile page_file_{directory_.descriptor(), private_page_file};
    PosixReserveFile reserve_file_{directory_.descriptor()};
    server::SpaceReserve reserve_{reserve_file_};
    OperationQueue queue_{directory_, files_, reserve_};
};

}  // namespace broker::posix
