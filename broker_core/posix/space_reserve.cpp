// fallocate and ftruncate on the file "reserve".
#include "broker_core/posix/space_reserve.h"

#include <algorithm>
#include <fcntl.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

namespace broker::posix {
namespace {

constexpr std::uint64_t step_bytes = 16 << 10;

std::uint64_t allocated_bytes(int descriptor) {
    struct stat status{};
    return ::fstat(descriptor, &status) == 0
               ? static_cast<std::uint64_t>(status.st_blocks) * S_BLKSIZE
               : 0;
}

}  // namespace

SpaceReserve::~SpaceReserve() {
    if (descriptor_ >= 0) {
        ::close(descriptor_);
    }
}

void SpaceReserve::open(int directory, ReserveSize wanted) {
    constexpr mode_t mode = 0644;
    if (descriptor_ < 0) {
        int const creation = wanted.bytes > 0 ? O_CREAT : 0;
        descriptor_ = ::openat(directory, "reserve", O_RDWR | O_CLOEXEC | creation, mode);
    }
    if (descriptor_ < 0) {
        return;
    }
    wanted_ = wanted;
    auto const found =
        static_cast<std::uint64_t>(std::max<off_t>(::lseek(descriptor_, 0, SEEK_END), 0));
    // The file of a copied directory may be sparse.
    bool const is_allocated = allocated_bytes(descriptor_) >= found ||
                              ::fallocate(descriptor_, 0, 0, static_cast<off_t>(found)) == 0;
    size_bytes_ = is_allocated ? found : 0;
    inherited_bytes_ = size_bytes_ - std::min(size_bytes_, wanted_.bytes);
    fill();
}

void SpaceReserve::note_write(std::uint64_t bytes) {
    if (bytes > largest_write_bytes_) {
        largest_write_bytes_ = bytes;
        fill();
    }
}

/// It takes only a share of the free space: on a full disk, what retention frees is for records.
void SpaceReserve::plan_for_entries() {
    constexpr std::uint64_t plenty_bytes = 1 << 30;
    constexpr std::uint64_t share = 8;
    struct statvfs system{};
    if (::fstatvfs(descriptor_, &system) != 0 || system.f_bavail * system.f_frsize > plenty_bytes) {
        return;
    }
    std::uint64_t const of_free = system.f_bavail * system.f_frsize / share;
    std::uint64_t const of_all = system.f_blocks * system.f_frsize / share;
    entry_bytes_ = std::min(
        {std::max({entry_bytes_, inherited_bytes_, of_free}), of_all, wanted_.entry_bytes});
}

void SpaceReserve::fill() {
    plan_for_entries();
    std::uint64_t const to_keep = wanted_.bytes + wanted_.writes * largest_write_bytes_;
    std::uint64_t const wanted_bytes = to_keep + entry_bytes_;
    std::uint64_t more = wanted_bytes - std::min(size_bytes_, wanted_bytes);
    while (more >= step_bytes && size_bytes_ < wanted_bytes) {
        if (::fallocate(descriptor_, 0, static_cast<off_t>(size_bytes_),
                        static_cast<off_t>(more)) == 0) {
            size_bytes_ += more;
        }
        more /= 2;
    }
    // A large write on a full disk must not take the part for entries.
    std::uint64_t const rest = size_bytes_ - std::min(size_bytes_, entry_bytes_);
    kept_bytes_ = std::max({kept_bytes_, wanted_.bytes, std::min(to_keep, rest)});
}

std::uint64_t SpaceReserve::spare_bytes() const {
    return size_bytes_ - std::min(size_bytes_, kept_bytes_);
}

bool SpaceReserve::release(unsigned attempt, std::uint64_t needed_bytes) {
    if (size_bytes_ == 0) {
        return false;
    }
    size_bytes_ -=
        std::min(size_bytes_, (step_bytes << attempt) + (attempt == 0 ? needed_bytes : 0));
    // A journaling file system reuses the blocks only after their release is durable.
    return ::ftruncate(descriptor_, static_cast<off_t>(size_bytes_)) == 0 &&
           ::fsync(descriptor_) == 0;
}

}  // namespace broker::posix
