// fallocate and ftruncate on the file "reserve".
#include "broker_core/posix/posix_reserve_file.h"

#include "broker_core/posix/system_calls.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

namespace broker::posix {

PosixReserveFile::~PosixReserveFile() {
    if (descriptor_ >= 0) {
        ::close(descriptor_);
    }
}

std::optional<std::uint64_t> PosixReserveFile::open(IfMissing if_missing) {
    if (descriptor_ < 0) {
        int const creation = if_missing == IfMissing::create ? O_CREAT : 0;
        descriptor_ = open_in(directory_, "reserve", O_RDWR | creation);
    }
    struct stat status{};
    if (descriptor_ < 0 || ::fstat(descriptor_, &status) != 0) {
        return std::nullopt;
    }
    // The file of a copied directory may be sparse.
    bool const is_allocated = status.st_blocks * S_BLKSIZE >= status.st_size ||
                              ::fallocate(descriptor_, 0, 0, status.st_size) == 0;
    return is_allocated ? static_cast<std::uint64_t>(status.st_size) : 0;
}

DiskOutcome PosixReserveFile::grow(std::uint64_t size_bytes, std::uint64_t more_bytes) {
    return outcome_of(error_of(::fallocate(descriptor_, 0, static_cast<off_t>(size_bytes),
                                           static_cast<off_t>(more_bytes))));
}

bool PosixReserveFile::shrink(std::uint64_t size_bytes) {
    // A journaling file system reuses the blocks only after their release is durable.
    return ::ftruncate(descriptor_, static_cast<off_t>(size_bytes)) == 0 &&
           ::fsync(descriptor_) == 0;
}

std::optional<FileSystemSpace> PosixReserveFile::file_system() const {
    struct statvfs system{};
    if (::fstatvfs(descriptor_, &system) != 0) {
        return std::nullopt;
    }
    return FileSystemSpace{.free_bytes = system.f_bavail * system.f_frsize,
                           .total_bytes = system.f_blocks * system.f_frsize};
}

}  // namespace broker::posix
