// Opens files at once, and queues every other change.
#include "broker_core/posix/posix_disk.h"

#include "broker_core/base/check.h"
#include "broker_core/base/hash.h"
#include "broker_core/posix/system_calls.h"

#include <fmt/core.h>

#include <algorithm>
#include <fcntl.h>
#include <fstream>
#include <sys/file.h>

namespace broker::posix {
namespace {

/// Linux draws another id at each start of the machine. 0: it has none.
std::uint64_t boot_id() {
    std::ifstream file{"/proc/sys/kernel/random/boot_id"};
    std::string id;
    return std::getline(file, id) ? hash_text(id) | 1U : 0;
}

std::string checked_name(std::string_view name) {
    CHECK(is_name(name));
    return std::string{name};
}

}  // namespace

Result<std::unique_ptr<PosixDisk>> PosixDisk::open(std::string directory) {
    int const descriptor = uninterrupted(
        [&] { return ::open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC); });
    if (descriptor < 0) {
        return fail(errno == ENOENT ? ErrorCode::not_found : ErrorCode::io_error,
                    "disk: open directory");
    }
    std::unique_ptr<PosixDisk> disk{new PosixDisk{std::move(directory), descriptor}};
    if (uninterrupted([&] { return ::flock(descriptor, LOCK_EX | LOCK_NB); }) != 0) {
        return errno == EWOULDBLOCK
                   ? fail(ErrorCode::busy, "disk: another process uses the directory")
                   : fail(ErrorCode::io_error, "disk: the directory cannot be locked");
    }
    disk->directory_.remove_private_names();
    return disk;
}

PosixDisk::PosixDisk(std::string directory, int descriptor)
    : directory_{std::move(directory), descriptor}, machine_start_{boot_id()} {
    offer(page_file_);
}

Result<Bytes> PosixDisk::read(std::string_view name, std::uint64_t offset) {
    // A reader that knows where the unwritten end begins does not ask for it.
    std::uint64_t const end = unwritten_end(name).begin;
    return directory_.read(name, offset, offset < end ? end - offset : UINT64_MAX);
}

void PosixDisk::read(OpId op, std::string_view name, std::uint64_t offset, std::uint64_t length) {
    queue_.submit({.id = op,
                   .kind = Operation::Kind::read,
                   .offset = offset,
                   .length = length,
                   .from = checked_name(name)});
}

FileHandle PosixDisk::create(OpId op, std::string_view name) {
    OpenFiles::File file;
    // The file exists at once, under a private name: writes may be submitted, and may complete,
    // before the create does.
    ++created_;
    file.private_name = fmt::format("{}{}", private_prefix, created_);
    unsigned attempt = 0;
    do {
        file.descriptor =
            open_in(directory_.descriptor(), file.private_name, O_RDWR | O_CREAT | O_EXCL);
        file.error = error_of(file.descriptor);
    } while (lacks_space(file.error) &&
             reserve_.release_for({server::SpaceDemand::Kind::name}, attempt++));
    FileHandle const handle = files_.add(std::move(file));
    queue_.submit(
        {.id = op, .kind = Operation::Kind::create, .file = handle, .from = checked_name(name)});
    return handle;
}

FileHandle PosixDisk::reopen(std::string_view name) {
    OpenFiles::File file;
    file.descriptor = open_in(directory_.descriptor(), checked_name(name), O_RDWR);
    file.error = error_of(file.descriptor);
    if (file.error != 0) {
        directory_.failures().add("open", name, file.error);
    }
    return files_.add(std::move(file));
}

std::uint64_t PosixDisk::spare_reserve_bytes() const {
    std::uint64_t const spare = reserve_.spare_bytes();
    return spare - std::min(spare, queue_.essential_allocations());
}

void PosixDisk::write(OpId op, FileHandle file, std::uint64_t offset, ByteSpan data) {
    queue_.submit({.id = op,
                   .kind = Operation::Kind::write,
                   .file = file,
                   .offset = offset,
                   .data = {data.begin(), data.end()}});
}

bool PosixDisk::try_write_and_sync(OpId op, FileHandle file, std::uint64_t offset, ByteSpan data) {
    queue_.submit({.id = op,
                   .kind = Operation::Kind::write,
                   .file = file,
                   .offset = offset,
                   .data = {data.begin(), data.end()},
                   .then_syncs = true});
    return true;
}

void PosixDisk::truncate(OpId op, FileHandle file, std::uint64_t size) {
    queue_.submit({.id = op, .kind = Operation::Kind::truncate, .file = file, .offset = size});
}

void PosixDisk::allocate(OpId op, FileHandle file, std::uint64_t size) {
    queue_.submit({.id = op, .kind = Operation::Kind::allocate, .file = file, .offset = size});
}

void PosixDisk::sync(OpId op, FileHandle file) {
    queue_.submit({.id = op, .kind = Operation::Kind::sync, .file = file});
}

void PosixDisk::rename(OpId op, std::string_view from, std::string_view to) {
    queue_.submit({.id = op,
                   .kind = Operation::Kind::rename,
                   .from = checked_name(from),
                   .to = checked_name(to)});
}

void PosixDisk::remove(OpId op, std::string_view name) {
    queue_.submit({.id = op, .kind = Operation::Kind::remove, .from = checked_name(name)});
}

void PosixDisk::sync_dir(OpId op) {
    queue_.submit({.id = op, .kind = Operation::Kind::sync_dir});
}

}  // namespace broker::posix
