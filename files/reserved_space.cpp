// Counts in whole blocks, because a file takes no less.
#include "files/reserved_space.h"

#include <fmt/format.h>

#include <cstring>
#include <fcntl.h>
#include <numeric>
#include <unistd.h>
#include <utility>

namespace brokersim {
namespace {

/// The blocks of a file, and one for its entry in the folder.
std::size_t room_of(std::size_t size) {
    constexpr std::size_t block = 4096;
    return (size / block + 2) * block;
}

}  // namespace

std::expected<ReservedSpace, std::string> ReservedSpace::take(
    const std::string& folder, const std::vector<std::size_t>& sizes) {
    std::size_t const total =
        std::accumulate(sizes.begin(), sizes.end(), std::size_t{0},
                        [](std::size_t sum, std::size_t size) { return sum + room_of(size); });
    std::string const path = fmt::format("{}/.brokersim-space-{}.part", folder, getpid());
    int const file = ::open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    if (file < 0) {
        return std::unexpected(std::string{std::strerror(errno)});
    }
    ReservedSpace taken{path, file, total};
    if (int const error = posix_fallocate(file, 0, static_cast<off_t>(total)); error != 0) {
        return std::unexpected(std::string{std::strerror(error)});
    }
    return taken;
}

ReservedSpace::ReservedSpace(ReservedSpace&& other) noexcept
    : path_{std::move(other.path_)}, file_{std::exchange(other.file_, -1)}, left_{other.left_} {}

ReservedSpace::~ReservedSpace() {
    if (file_ >= 0) {
        ::unlink(path_.c_str());
        ::close(file_);
    }
}

void ReservedSpace::give_back(std::size_t size) {
    left_ -= std::min(left_, room_of(size));
    // If it fails, the room is only given back later.
    (void)!::ftruncate(file_, static_cast<off_t>(left_));
}

}  // namespace brokersim
