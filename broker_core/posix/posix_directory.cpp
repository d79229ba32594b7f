// System calls on the names of a directory, and on files that are not open.
#include "broker_core/posix/posix_directory.h"

#include "broker_core/base/check.h"
#include "broker_core/posix/system_calls.h"

#include <algorithm>
#include <cstdio>
#include <dirent.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <system_error>

namespace broker::posix {

bool is_name(std::string_view name) {
    constexpr std::size_t name_bytes_max = 64;
    bool const legal = std::all_of(name.begin(), name.end(), [](char c) {
        return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '.' || c == '-';
    });
    return legal && !name.empty() && name.size() <= name_bytes_max && name != "." && name != "..";
}

PosixDirectory::~PosixDirectory() {
    ::close(descriptor_);
}

std::vector<std::string> PosixDirectory::all_names() const {
    std::vector<std::string> names;
    DIR* const stream = ::opendir(path_.c_str());
    int error = stream == nullptr ? errno : 0;
    while (stream != nullptr) {
        errno = 0;
        const dirent* const row = ::readdir(stream);
        if (row == nullptr) {
            error = errno;
            ::closedir(stream);
            break;
        }
        names.emplace_back(row->d_name);
    }
    if (error != 0) {  // with an incomplete list, a partition would pass for a new one
        throw std::system_error{error, std::generic_category(), "cannot list " + path_};
    }
    std::sort(names.begin(), names.end());
    return names;
}

const std::vector<std::string>& PosixDirectory::list() {
    std::vector<std::string> names = all_names();
    std::erase_if(names, [](const std::string& name) { return !is_name(name); });
    return listed_.emplace(std::move(names));
}

std::vector<std::string> PosixDirectory::list_with_prefix(std::string_view prefix) {
    const std::vector<std::string>& names = listed_ ? *listed_ : list();
    auto const first = std::ranges::lower_bound(names, prefix);
    auto const is_other = [&](const std::string& name) { return !name.starts_with(prefix); };
    return {first, std::find_if(first, names.end(), is_other)};
}

int PosixDirectory::rename(const std::string& from, const std::string& to) {
    listed_.reset();
    return error_of(::renameat(descriptor_, from.c_str(), descriptor_, to.c_str()));
}

int PosixDirectory::remove(const std::string& name) {
    listed_.reset();
    int const error = error_of(::unlinkat(descriptor_, name.c_str(), 0));
    return error == ENOENT ? 0 : error;
}

void PosixDirectory::remove_private_names() {
    for (const std::string& name : all_names()) {
        if (name.front() == private_prefix) {
            remove(name);
        }
    }
}

Result<Bytes> PosixDirectory::read(std::string_view name, std::uint64_t offset,
                                   std::uint64_t length) {
    CHECK(is_name(name));
    int const descriptor = open_in(descriptor_, name, O_RDONLY);
    auto const unreadable = [&](int error) {
        failures_.add("read", name, error);
        return fail(ErrorCode::io_error, "disk: read");
    };
    if (descriptor < 0) {
        return errno == ENOENT ? fail(ErrorCode::not_found, "disk: read") : unreadable(errno);
    }
    Closer const closer{descriptor};
    struct stat status{};
    if (::fstat(descriptor, &status) != 0) {
        return unreadable(errno);
    }
    auto const size = static_cast<std::uint64_t>(status.st_size);
    Bytes content(static_cast<std::size_t>(std::min(length, size - std::min(offset, size))));
    std::size_t done = 0;
    while (done < content.size()) {
        ssize_t const got = uninterrupted([&] {
            return ::pread(descriptor, content.data() + done, content.size() - done,
                           static_cast<off_t>(offset + done));
        });
        if (got <= 0 && done > 0) {
            content.resize(done);  // the next read reports the error
            break;
        }
        if (got <= 0) {
            return unreadable(got < 0 ? errno : ENODATA);  // or the file became shorter
        }
        done += static_cast<std::size_t>(got);
    }
    return content;
}

UnwrittenEnd PosixDirectory::unwritten_end(std::string_view name) const {
    CHECK(is_name(name));
    int const descriptor = open_in(descriptor_, name, O_RDONLY);
    if (descriptor < 0) {
        return {};  // the read reports it
    }
    Closer const closer{descriptor};
    off_t const size = ::lseek(descriptor, 0, SEEK_END);
    off_t end = 0;
    while (end >= 0 && end < size) {
        off_t const data = ::lseek(descriptor, end, SEEK_DATA);
        if (data < 0 && errno == ENXIO) {  // no data behind this place
            return UnwrittenEnd{static_cast<std::uint64_t>(end),
                                static_cast<std::uint64_t>(size - end)};
        }
        end = data < 0 ? data : ::lseek(descriptor, data, SEEK_HOLE);
    }
    return {};  // there is none, or the file system cannot tell
}

void PosixDirectory::drop_cached(std::string_view name) const {
    CHECK(is_name(name));
    int const descriptor = open_in(descriptor_, name, O_RDONLY);
    if (descriptor < 0) {
        return;  // the next read reports it
    }
    Closer const closer{descriptor};
    // The kernel keeps pages that are not written yet. An error of this sync is no secret: the
    // descriptor that wrote the pages reports it, too (Linux, since 4.13).
    (void)::fdatasync(descriptor);
    (void)::posix_fadvise(descriptor, 0, 0, POSIX_FADV_DONTNEED);
}

}  // namespace broker::posix
