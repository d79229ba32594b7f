// Loops around posix_fallocate and pwrite.
#include "broker_core/posix/system_calls.h"

#include <fcntl.h>
#include <sys/stat.h>

namespace broker::posix {

DiskOutcome outcome_of(int error) {
    if (error == 0) {
        return DiskOutcome::ok;
    }
    return lacks_space(error) ? DiskOutcome::no_space : DiskOutcome::io_error;
}

int open_in(int directory, std::string_view name, int flags) {
    constexpr mode_t mode = 0644;
    std::string const path{name};
    return uninterrupted(
        [&] { return ::openat(directory, path.c_str(), flags | O_CLOEXEC, mode); });
}

int allocate_all(int descriptor, off_t size) {
    struct stat before{};
    if (::fstat(descriptor, &before) != 0) {
        return errno;
    }
    int error = EINTR;
    while (error == EINTR) {
        // Returns the error instead of setting errno.
        error = ::posix_fallocate(descriptor, 0, size);
    }
    if (error != 0) {
        // It may have allocated part of the space, which other files need now.
        (void)uninterrupted([&] { return ::ftruncate(descriptor, before.st_size); });
    }
    return error;
}

int write_all(int descriptor, std::uint64_t offset, ByteSpan data) {
    std::size_t done = 0;
    while (done < data.size()) {
        ssize_t const wrote = uninterrupted([&] {
            return ::pwrite(descriptor, data.data() + done, data.size() - done,
                            static_cast<off_t>(offset + done));
        });
        if (wrote < 0) {
            return errno;
        }
        if (wrote == 0) {
            return EIO;  // no progress and no error
        }
        done += static_cast<std::size_t>(wrote);
    }
    return 0;
}

}  // namespace broker::posix
