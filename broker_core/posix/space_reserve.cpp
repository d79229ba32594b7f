// fallocate and ftruncate on the file "reserve".
#include "broker_core/posix/space_reserve.h"

#include <algorithm>
#include <fcntl.h>
#include <unistd.h>

namespace broker::posix {
namespace {

constexpr std::uint64_t step_bytes = 16 << 10;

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
    size_bytes_ =
        found > 0 && ::fallocate(descriptor_, 0, 0, static_cast<off_t>(found)) == 0 ? found : 0;
    fill();
}

void SpaceReserve::note_write(std::uint64_t bytes) {
    if (bytes > largest_write_bytes_) {
        largest_write_bytes_ = bytes;
        fill();
    }
}

void SpaceReserve::fill() {
    std::uint64_t const wanted_bytes = wanted_.bytes + wanted_.writes * largest_write_bytes_;
    std::uint64_t more = wanted_bytes - std::min(size_bytes_, wanted_bytes);
    while (more >= step_bytes && size_bytes_ < wanted_bytes) {
        if (::fallocate(descriptor_, 0, static_cast<off_t>(size_bytes_),
                        static_cast<off_t>(more)) == 0) {
            size_bytes_ += more;
        }
        more /= 2;
    }
}

bool SpaceReserve::release(unsigned attempt) {
    if (size_bytes_ == 0) {
        return false;
    }
    size_bytes_ -= std::min(size_bytes_, step_bytes << attempt);
    // A journaling file system reuses the blocks only after their release is durable.
    return ::ftruncate(descriptor_, static_cast<off_t>(size_bytes_)) == 0 &&
           ::fsync(descriptor_) == 0;
}

}  // namespace broker::posix
