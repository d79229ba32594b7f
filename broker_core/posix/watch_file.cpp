// Maps the shared file, and copies counts into it and out of it.
#include "broker_core/posix/watch_file.h"

#include "broker_core/base/hash.h"

#include <cerrno>
#include <cstddef>
#include <cstring>
#include <fcntl.h>
#include <set>
#include <span>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>
#include <utility>

namespace broker::posix {
namespace {

/// The layout of a build that has only the first `count` probes.
std::uint64_t layout_of(std::size_t count) {
    std::uint64_t layout = count;
    for (std::string_view const name : std::span{probe_names}.first(count)) {
        layout = fold64(layout, hash_text(name));
    }
    return layout;
}

// The file of an earlier build is shorter. The rest of its page reads as counts of zero.
static_assert(sizeof(Watched) <= 4096);

ErrorCode code_of(int number) {
    return number == ENOSPC   ? ErrorCode::no_space
           : number == ENOENT ? ErrorCode::not_found
                              : ErrorCode::io_error;
}

/// 0, or the error number. A hole would end the writer on a full disk, at the first count that
/// needs the space.
int give_size(int file) {
    return ::posix_fallocate(file, 0, static_cast<off_t>(sizeof(Watched)));
}

int check_size(int file) {
    struct stat about{};
    bool const whole =
        ::fstat(file, &about) == 0 && std::cmp_greater(about.st_size, offsetof(Watched, probes));
    return whole ? 0 : ENOENT;
}

}  // namespace

Result<WatchFile> WatchFile::open(const std::string& path, Use use) {
    int const flags = use == Use::write ? O_RDWR | O_CREAT : O_RDONLY;
    constexpr mode_t readable_by_all = 0644;
    int const file = ::open(path.c_str(), flags | O_CLOEXEC, readable_by_all);
    if (file < 0) {
        return fail(code_of(errno), "the file for probes cannot be opened");
    }
    int const refused = use == Use::write ? give_size(file) : check_size(file);
    int const access = use == Use::write ? PROT_READ | PROT_WRITE : PROT_READ;
    void* const mapped =
        refused == 0 ? ::mmap(nullptr, sizeof(Watched), access, MAP_SHARED, file, 0) : MAP_FAILED;
    int const why = refused != 0 ? refused : errno;
    ::close(file);
    if (mapped == MAP_FAILED) {
        return fail(code_of(why), "the file for probes cannot be mapped");
    }
    return WatchFile{static_cast<Watched*>(mapped)};
}

WatchFile::WatchFile(WatchFile&& other) noexcept : shared_{std::exchange(other.shared_, nullptr)} {}

WatchFile::~WatchFile() {
    if (shared_ != nullptr) {
        ::munmap(shared_, sizeof(Watched));
    }
}

void WatchFile::show(const Probes& probes, bool accepts_clients) {
    static std::uint64_t const layout = layout_of(probe_count);
    shared_->layout = layout;
    shared_->accepts_clients = accepts_clients ? 1 : 0;
    shared_->probes = probes;
}

bool WatchFile::read(Watched& into) const {
    static std::set<std::uint64_t> const layouts = [] {
        std::set<std::uint64_t> known;
        for (std::size_t count = 1; count <= probe_count; ++count) {
            known.insert(layout_of(count));
        }
        return known;
    }();
    std::memcpy(&into, shared_, sizeof into);
    return layouts.contains(into.layout);
}

}  // namespace broker::posix
