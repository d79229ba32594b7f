// Replaces a file by a new one or, where that cannot be, writes into the old one.
#include "files/write_file.h"

#include "files/output.h"
#include "files/text_input.h"

#include <fmt/format.h>

#include <array>
#include <cerrno>
#include <cstdint>
#include <cstring>
#include <fcntl.h>
#include <filesystem>
#include <optional>
#include <sys/random.h>
#include <sys/stat.h>
#include <unistd.h>

namespace brokersim {
namespace {

namespace fs = std::filesystem;

using Written = std::expected<void, std::string>;

std::unexpected<std::string> failed(int error) {
    return std::unexpected(std::string{std::strerror(error)});
}

/// An open file whose errors at close are not lost.
class Output {
public:
    Output(const std::string& path, int flags)
        : descriptor_{::open(path.c_str(), flags | O_CLOEXEC, 0666)} {}
    explicit Output(int descriptor) : descriptor_{descriptor} {}
    Output(const Output&) = delete;
    Output& operator=(const Output&) = delete;
    ~Output() { close(); }

    [[nodiscard]] bool is_open() const { return descriptor_ >= 0; }
    [[nodiscard]] int descriptor() const { return descriptor_; }

    /// Returns false and leaves errno if not everything could be written.
    bool write(std::string_view content) {
        while (!content.empty()) {
            ssize_t const wrote = ::write(descriptor_, content.data(), content.size());
            if (wrote < 0 && errno != EINTR) {
                return false;
            }
            content.remove_prefix(wrote < 0 ? 0 : static_cast<std::size_t>(wrote));
        }
        return true;
    }
    bool close() {
        int const descriptor = std::exchange(descriptor_, -1);
        // After EINTR, Linux has closed it.
        return descriptor < 0 || ::close(descriptor) == 0 || errno == EINTR;
    }

private:
    int descriptor_;
};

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

/// The descriptor of standard output or standard error, if that is this file. To replace it would
/// send the rest of the output to a file without a name.
std::optional<int> standard_stream(const struct stat& file) {
    for (int const stream : {STDOUT_FILENO, STDERR_FILENO}) {
        struct stat own{};
        if (fstat(stream, &own) == 0 && own.st_dev == file.st_dev && own.st_ino == file.st_ino) {
            return stream;
        }
    }
    return std::nullopt;
}

Written write_through(const std::string& path, const struct stat& file, std::string_view content) {
    std::optional<int> const stream = standard_stream(file);
    if (stream) {
        std::fflush(stdout);
    }
    Output output = stream ? Output{dup(*stream)} : Output{path, O_WRONLY};
    if (!output.is_open() || !output.write(content) || !output.close()) {
        return failed(errno);
    }
    return {};
}

/// Writes into the old file. Its space is reserved first, so that a full disk changes nothing.
Written overwrite(const std::string& path, std::string_view content) {
    std::expected<std::string, std::string> const old = read_bytes(path);
    Output output{path, O_WRONLY};
    if (!old || !output.is_open()) {
        return old ? failed(errno) : std::unexpected(old.error());
    }
    auto const size = [](std::string_view text) { return static_cast<off_t>(text.size()); };
    int const file = output.descriptor();
    int error = 0;
    if (content.size() > old->size()) {
        error = posix_fallocate(file, 0, size(content));
    }
    bool const touched = error == 0;
    if (touched &&
        (!output.write(content) || ftruncate(file, size(content)) != 0 || fsync(file) != 0)) {
        error = errno;
    }
    if (error != 0) {
        bool const restored = (!touched || (lseek(file, 0, SEEK_SET) == 0 && output.write(*old))) &&
                              ftruncate(file, size(*old)) == 0;
        return std::unexpected(std::string{std::strerror(error)} +
                               (restored ? "" : "; its old content could not be written back"));
    }
    return output.close() ? Written{} : failed(errno);
}

/// A name that no other writer has, also on other machines that share the folder. It begins with a
/// dot, so that a killed writer leaves nothing that a reader of the folder takes for a file of its
/// own.
std::string name_beside(const std::string& path) {
    std::uint64_t random = 0;
    if (getrandom(&random, sizeof random, 0) != sizeof random) {
        random = static_cast<std::uint64_t>(getpid());
    }
    return (fs::path{path}.parent_path() / fmt::format(".brokersim-{:016x}.part", random)).string();
}

bool is_not_replaceable(int error) {
    return error == EACCES || error == EPERM || error == EROFS || error == EBUSY;
}

/// Gives the new file the owner and the mode of the old one.
bool take_over(int file, const struct stat& old) {
    struct stat own{};
    if (fstat(file, &own) != 0) {
        return false;
    }
    bool const same = own.st_uid == old.st_uid && own.st_gid == old.st_gid;
    return (same || fchown(file, old.st_uid, old.st_gid) == 0) &&
           fchmod(file, old.st_mode & 07777) == 0;
}

/// old: nullptr if the file is new.
Written replace(const std::string& path, const struct stat* old, std::string_view content) {
    std::string const beside = name_beside(path);
    Output output{beside, O_WRONLY | O_CREAT | O_EXCL};
    if (!output.is_open()) {
        return old != nullptr && is_not_replaceable(errno) ? overwrite(path, content)
                                                           : failed(errno);
    }
    if (old != nullptr && !take_over(output.descriptor(), *old)) {
        ::unlink(beside.c_str());
        return overwrite(path, content);
    }
    // A power loss soon after the rename must not leave an empty file where there was a whole one.
    bool const written =
        output.write(content) && (old == nullptr || fsync(output.descriptor()) == 0);
    int error = written ? 0 : errno;
    if (!output.close() && error == 0) {
        error = errno;
    }
    if (error == 0 && ::rename(beside.c_str(), path.c_str()) != 0) {
        error = errno;
        if (old != nullptr && is_not_replaceable(error)) {
            ::unlink(beside.c_str());
            return overwrite(path, content);
        }
    }
    if (error != 0) {
        ::unlink(beside.c_str());
        return failed(error);
    }
    return {};
}

}  // namespace

std::expected<void, std::string> write_file(const std::string& path, std::string_view content) {
    if (path == standard_output) {
        print_bytes(content);
        return is_output_lost() ? std::unexpected(std::string{"standard output is lost"})
                                : Written{};
    }
    struct stat old{};
    if (::stat(path.c_str(), &old) != 0) {
        return errno == ENOENT ? replace(target_of(path), nullptr, content) : failed(errno);
    }
    if (S_ISDIR(old.st_mode)) {
        return failed(EISDIR);
    }
    if (!S_ISREG(old.st_mode) || standard_stream(old)) {
        return write_through(path, old, content);
    }
    if (::access(path.c_str(), W_OK) != 0) {
        return failed(
            errno);  // a read-only file stays, although its folder would let it be replaced
    }
    std::string const target = target_of(path);
    return old.st_nlink > 1 ? overwrite(target, content) : replace(target, &old, content);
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
