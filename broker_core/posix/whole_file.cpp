// A new file under a temporary name, renamed once it is synced.
#include "broker_core/posix/whole_file.h"

#include <cerrno>
#include <fcntl.h>
#include <filesystem>
#include <sys/stat.h>
#include <unistd.h>

namespace broker::posix {
namespace {

constexpr mode_t mode = 0755;

bool sync_directory(const std::filesystem::path& path) {
    int const descriptor = ::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    bool const synced = descriptor >= 0 && ::fsync(descriptor) == 0;
    if (descriptor >= 0) {
        ::close(descriptor);
    }
    return synced;
}

/// Completes the operations from that place on, and returns the first error.
Result<void> complete_from(PosixDisk& disk, std::size_t place) {
    DiskOutcome first = DiskOutcome::ok;
    while (disk.pending() > place) {
        DiskOutcome const outcome = disk.complete(place).outcome;
        first = first == DiskOutcome::ok ? outcome : first;
    }
    if (first == DiskOutcome::ok) {
        return {};
    }
    return fail(first == DiskOutcome::no_space ? ErrorCode::no_space : ErrorCode::io_error,
                "disk: a file in the data directory cannot be written");
}

/// Completes a change of a name, and makes it durable. No failure of that sync may be retried.
Result<void> commit_name(PosixDisk& disk, std::size_t place) {
    if (Result<void> const changed = complete_from(disk, place); !changed) {
        return changed;
    }
    disk.sync_dir(OpId{});
    if (!complete_from(disk, place)) {
        return fail(ErrorCode::io_error, "disk: the data directory cannot be synced");
    }
    return {};
}

}  // namespace

Result<void> replace_file(PosixDisk& disk, const std::string& name, ByteSpan content) {
    std::size_t const earlier = disk.pending();
    std::string const written = name + ".new";
    FileHandle const file = disk.create(OpId{}, written);
    disk.mark_essential(file);
    disk.write(OpId{}, file, 0, content);
    disk.sync(OpId{}, file);
    disk.close(file);
    if (Result<void> const synced = complete_from(disk, earlier); !synced) {
        return synced;
    }
    disk.rename(OpId{}, written, name);
    return commit_name(disk, earlier);
}

Result<void> remove_file(PosixDisk& disk, const std::string& name) {
    std::size_t const earlier = disk.pending();
    disk.remove(OpId{}, name);
    return commit_name(disk, earlier);
}

Result<void> make_directory(const std::string& path) {
    std::filesystem::path const whole = std::filesystem::absolute(path);
    std::filesystem::path made;
    std::filesystem::path parent;
    for (const std::filesystem::path& name : whole) {
        if (name.empty()) {
            continue;  // after a slash at the end
        }
        parent = made;
        made /= name;
        if (::mkdir(made.c_str(), mode) == 0) {
            if (!sync_directory(parent)) {
                return fail(ErrorCode::io_error,
                            "disk: the name of the data directory cannot be synced in its parent");
            }
        } else if (errno != EEXIST) {
            return fail(ErrorCode::io_error, "disk: cannot create the data directory");
        }
    }
    // The process that made it may have ended before its sync. This may fail: a user of a directory
    // need not be allowed to open its parent.
    (void)sync_directory(parent);
    return {};
}

}  // namespace broker::posix
