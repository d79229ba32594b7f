// mkdir for each missing part of the path, and a sync of its parent.
#include "broker_core/posix/make_directory.h"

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

}  // namespace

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
