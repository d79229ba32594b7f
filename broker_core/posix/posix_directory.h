// PosixDirectory: the names in a data directory, and reads of its files. All calls block.
#pragma once

#include "broker_core/env/disk.h"
#include "broker_core/posix/disk_failures.h"

#include <optional>
#include <string>
#include <vector>

namespace broker::posix {

/// Begins the names of files that are not complete. No valid name in env/disk.h has it.
inline constexpr char private_prefix = '+';

/// Whether this is a valid name in env/disk.h: [a-z0-9.-]{1,64}, except "." and "..".
[[nodiscard]] bool is_name(std::string_view name);

class PosixDirectory {
public:
    /// Takes over the descriptor.
    PosixDirectory(std::string path, int descriptor)
        : path_{std::move(path)}, descriptor_{descriptor} {}
    PosixDirectory(const PosixDirectory&) = delete;
    PosixDirectory& operator=(const PosixDirectory&) = delete;
    ~PosixDirectory();

    [[nodiscard]] const std::string& path() const { return path_; }
    [[nodiscard]] int descriptor() const { return descriptor_; }
    /// All but a lack of space, which the logs handle.
    [[nodiscard]] DiskFailures& failures() { return failures_; }

    /// The valid names, ascending. Throws std::system_error.
    const std::vector<std::string>& list();
    /// Uses the last list() until this object changes a name.
    std::vector<std::string> list_with_prefix(std::string_view prefix);

    // Both return 0 or errno.
    int rename(const std::string& from, const std::string& to);
    /// A missing file counts as removed: the removal may have happened before a crash.
    int remove(const std::string& name);
    void remove_private_names();

    /// Returns at most `length` bytes. Errors: not_found, io_error.
    Result<Bytes> read(std::string_view name, std::uint64_t offset, std::uint64_t length);
    // See Disk.
    [[nodiscard]] UnwrittenEnd unwritten_end(std::string_view name) const;
    void drop_cached(std::string_view name) const;

private:
    [[nodiscard]] std::vector<std::string> all_names() const;

    std::string path_;
    int descriptor_;
    DiskFailures failures_;
    std::optional<std::vector<std::string>> listed_;
};

}  // namespace broker::posix
