// Positioned reads and writes of an unlinked file.
#include "sim/harness/temporary_file.h"

#include "sim/process/environment.h"
#include "sim/process/exit_code.h"

#include <fmt/core.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <fcntl.h>
#include <paths.h>
#include <string>
#include <sys/resource.h>
#include <sys/statvfs.h>
#include <unistd.h>

namespace brokersim {
namespace {

/// Repeats pread() or pwrite() until all bytes are transferred. Returns whether they were.
template <class Transfer, class Byte>
bool transfer_all(Transfer transfer, int descriptor, std::span<Byte> bytes, std::uint64_t offset) {
    while (!bytes.empty()) {
        ssize_t const done =
            transfer(descriptor, bytes.data(), bytes.size(), static_cast<off_t>(offset));
        if (done > 0) {
            bytes = bytes.subspan(static_cast<std::size_t>(done));
            offset += static_cast<std::uint64_t>(done);
        } else if (done == 0 || errno != EINTR) {
            return false;
        }
    }
    return true;
}

}  // namespace

TemporaryFile::~TemporaryFile() {
    if (descriptor_ >= 0) {
        ::close(descriptor_);
    }
}

bool TemporaryFile::create() {
    if (on_create != nullptr) {
        on_create();
    }
    if (folder_.empty()) {
        std::string const chosen = environment("TMPDIR");
        folder_ = chosen.empty() ? _PATH_VARTMP : chosen;
    }
    std::string name = folder_ / "brokersim-XXXXXX";
    descriptor_ = ::mkostemp(name.data(), O_CLOEXEC);
    return descriptor_ >= 0 && ::unlink(name.c_str()) == 0;
}

bool TemporaryFile::has_room_for(std::uint64_t size_bytes) {
    constexpr std::uint64_t step_bytes = std::uint64_t{16} << 20U;
    if (size_bytes <= checked_bytes_) {
        return true;
    }
    std::uint64_t const more_bytes = size_bytes + step_bytes - checked_bytes_;
    checked_bytes_ += more_bytes;
    rlimit limit{};
    struct statvfs disk{};
    return ::getrlimit(RLIMIT_FSIZE, &limit) == 0 && checked_bytes_ <= limit.rlim_cur &&
           ::fstatvfs(descriptor_, &disk) == 0 &&
           disk.f_bavail * disk.f_frsize >= free_bytes_min + more_bytes;
}

bool TemporaryFile::write(std::uint64_t offset, broker::ByteSpan bytes) {
    refuses_ = refuses_ || (descriptor_ < 0 && !create()) || !has_room_for(offset + bytes.size()) ||
               !transfer_all(::pwrite, descriptor_, bytes, offset);
    return !refuses_;
}

void TemporaryFile::read(std::uint64_t offset, std::span<std::byte> into) const {
    errno = EIO;  // reported if the file ends early
    if (!transfer_all(::pread, descriptor_, into, offset)) {
        fmt::print(stderr, "brokersim: cannot read the temporary file in {}: {}\n",
                   folder_.string(), std::strerror(errno));
        // Exit instead of calling abort(), which would be reported as a crash of the broker.
        std::_Exit(static_cast<int>(ExitCode::environment));
    }
}

}  // namespace brokersim
