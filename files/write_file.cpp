// GLib replaces a file atomically. This file decides which files can be replaced.
#include "files/write_file.h"

#include "files/glib.h"
#include "files/output.h"
#include "files/text_input.h"

#include <climits>

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <fcntl.h>
#include <filesystem>
#include <sys/stat.h>
#include <unistd.h>

namespace brokersim {
namespace {

namespace fs = std::filesystem;

using Written = std::expected<void, std::string>;

std::unexpected<std::string> failed(int error) {
    return std::unexpected(std::string{std::strerror(error)});
}

/// Follows links by hand: the last one may name a file that does not exist yet.
std::string target_of(const std::string& path) {
    constexpr int links_max = 40;
    fs::path target{path};
    std::error_code error;
    for (int i = 0; i < links_max && fs::is_symlink(target, error); ++i) {
        target = target.parent_path() / fs::read_symlink(target, error);
    }
    return target.string();
}

bool is_file_of(std::FILE* stream, const struct stat& file) {
    struct stat own{};
    return fstat(fileno(stream), &own) == 0 && own.st_dev == file.st_dev &&
           own.st_ino == file.st_ino;
}

bool put(std::FILE* file, std::string_view content) {
    return std::fwrite(content.begin(), 1, content.size(), file) == content.size() &&
           std::fflush(file) == 0;
}

Written write_through(const std::string& path, std::string_view content) {
    std::FILE* const file = std::fopen(path.c_str(), "we");
    if (file == nullptr) {
        return failed(errno);
    }
    int const error = put(file, content) ? 0 : errno;
    return std::fclose(file) == 0 && error == 0 ? Written{} : failed(error != 0 ? error : errno);
}

/// Reserves the space first, and writes the old content back after a failure.
Written overwrite(const std::string& path, std::string_view content) {
    auto const old = read_bytes(path);
    int const file = old ? ::open(path.c_str(), O_WRONLY | O_CLOEXEC) : -1;
    if (file < 0) {
        return old ? failed(errno) : std::unexpected{old.error()};
    }
    std::size_t changed = 0;
    auto const store = [&](std::string_view text, off_t size) {
        changed = 0;
        for (ssize_t took = 0; changed < text.size(); changed += static_cast<std::size_t>(took)) {
            took = pwrite(file, &text[changed], text.size() - changed, static_cast<off_t>(changed));
            if (took < 0) {
                return errno;
            }
        }
        return ftruncate(file, size) == 0 && fsync(file) == 0 ? 0 : errno;
    };
    int error = content.size() > old->size() ? posix_fallocate(file, 0, std::ssize(content)) : 0;
    error = error != 0 ? error : store(content, std::ssize(content));
    // After a whole write the end may be gone, too.
    std::string_view const lost =
        std::string_view{*old}.substr(0, changed < content.size() ? changed : old->size());
    bool const is_lost = error != 0 && store(lost, std::ssize(*old)) != 0;
    ::close(file);
    if (is_lost) {
        return std::unexpected{failed(error).error() +
                               "; its old content could not be written back"};
    }
    return error == 0 ? Written{} : failed(error);
}

/// Whether a new file could take the place of this one without a difference.
bool is_replaceable(const std::string& target, const struct stat& old) {
    struct statx place{};
    statx(AT_FDCWD, target.c_str(), 0, 0, &place);
    return old.st_nlink == 1 && old.st_uid == geteuid() && old.st_gid == getegid() &&
           (place.stx_attributes & STATX_ATTR_MOUNT_ROOT) == 0 &&
           access(target.c_str(), W_OK) == 0 &&
           access(fs::absolute(target).parent_path().c_str(), W_OK) == 0;
}

}  // namespace

std::expected<void, std::string> write_file(const std::string& path, std::string_view content) {
    struct stat old{};
    bool const exists = stat(path.c_str(), &old) == 0;
    if (!exists && errno != ENOENT && path != standard_output) {
        return failed(errno);
    }
    // To replace the file of a standard stream would send its rest to a file without a name.
    if (path == standard_output || (exists && is_file_of(stdout, old))) {
        print_bytes(content);
        return is_output_lost() ? std::unexpected(std::string{"standard output is lost"})
                                : Written{};
    }
    if (exists && is_file_of(stderr, old)) {
        return put(stderr, content) ? Written{} : failed(errno);
    }
    std::string const target = target_of(path);
    // GLib appends to the name.
    bool const has_room = fs::path{target}.filename().native().size() < NAME_MAX - sizeof ".XXXXXX";
    if (exists ? !S_ISREG(old.st_mode) : !has_room) {
        return write_through(path, content);
    }
    if (exists && !(has_room && is_replaceable(target, old))) {
        return overwrite(path, content);
    }
    // An old file is synced before the rename, so that a power loss cannot leave it empty.
    auto const flags = static_cast<GFileSetContentsFlags>(G_FILE_SET_CONTENTS_CONSISTENT |
                                                          G_FILE_SET_CONTENTS_ONLY_EXISTING);
    mode_t const mode = exists ? old.st_mode & ALLPERMS : DEFFILEMODE;
    g_autoptr(GError) error = nullptr;
    if (g_file_set_contents_full(target.c_str(), content.begin(), std::ssize(content), flags,
                                 static_cast<int>(mode), &error) == 0) {
        std::string_view const message = error->message;  // "Failed to ..: REASON"
        return std::unexpected{std::string{message.substr(message.rfind(": ") + 2)}};
    }
    return !exists || chmod(target.c_str(), mode) == 0 ? Written{} : failed(errno);
}

std::expected<void, std::string> check_writable(const std::string& path) {
    if (path == standard_output) {
        return {};
    }
    std::error_code error;
    if (fs::is_directory(path, error)) {
        return failed(EISDIR);
    }
    if (fs::exists(path, error)) {
        return ::access(path.c_str(), W_OK) == 0 ? Written{} : failed(errno);
    }
    std::string const folder = fs::path{target_of(path)}.parent_path().string();
    bool const good = ::access(folder.empty() ? "." : folder.c_str(), W_OK | X_OK) == 0;
    return good ? Written{} : failed(errno);
}

std::expected<void, std::string> check_folder(const std::string& path) {
    std::error_code error;
    fs::path there = fs::absolute(path, error).lexically_normal();
    while (!fs::exists(there, error) && there.has_relative_path()) {
        there = there.parent_path();
    }
    if (!fs::is_directory(there, error)) {
        return failed(ENOTDIR);
    }
    return ::access(there.c_str(), W_OK | X_OK) == 0 ? Written{} : failed(errno);
}

}  // namespace brokersim
