// A full copy-on-write disk for a real process, loaded with LD_PRELOAD.
//
// While the file $FULL_DISK.write exists, writes and allocations fail with ENOSPC, also in
// allocated space. While $FULL_DISK.sync exists, syncs of data do. While $FULL_DISK.slow exists,
// the removal of a file takes 200 ms.
#include <cerrno>
#include <cstdlib>
#include <string>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

namespace {

bool is_marked(const char* suffix) {
    const char* const marker = std::getenv("FULL_DISK");
    bool const full =
        marker != nullptr && access((std::string{marker} + suffix).c_str(), F_OK) == 0;
    errno = full ? ENOSPC : 0;
    return full;
}

}  // namespace

// The names of the parameters in the C library's headers are reserved.
// NOLINTBEGIN(readability-inconsistent-declaration-parameter-name)
extern "C" {

ssize_t pwrite(int file, const void* data, size_t size, off_t offset) {
    return is_marked(".write") ? -1 : syscall(SYS_pwrite64, file, data, size, offset);
}

int posix_fallocate(int file, off_t offset, off_t size) {
    return is_marked(".write") || syscall(SYS_fallocate, file, 0, offset, size) != 0 ? errno : 0;
}

int unlinkat(int directory, const char* name, int flags) {
    if (is_marked(".slow")) {
        usleep(200'000);
    }
    return static_cast<int>(syscall(SYS_unlinkat, directory, name, flags));
}

int fsync(int file) {
    struct stat status{};
    bool const has_data = fstat(file, &status) == 0 && S_ISREG(status.st_mode);
    return has_data && is_marked(".sync") ? -1 : static_cast<int>(syscall(SYS_fsync, file));
}

int fdatasync(int file) {
    return fsync(file);
}
}
// NOLINTEND(readability-inconsistent-declaration-parameter-name)
