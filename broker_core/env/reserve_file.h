// ReserveFile: a file without content, which holds space of a broker's file system.
#pragma once

#include "broker_core/env/disk.h"

#include <cstdint>
#include <optional>

namespace broker {

struct FileSystemSpace {
    std::uint64_t free_bytes = 0;
    std::uint64_t total_bytes = 0;
};

/// All calls are synchronous. The file outlasts the process.
class ReserveFile {
public:
    enum class IfMissing : std::uint8_t { fail, create };

    ReserveFile() = default;
    ReserveFile(const ReserveFile&) = delete;
    ReserveFile& operator=(const ReserveFile&) = delete;
    virtual ~ReserveFile() = default;

    /// Returns the bytes that the file holds; nullopt: there is no file. The calls below require
    /// that one open() has succeeded.
    virtual std::optional<std::uint64_t> open(IfMissing if_missing) = 0;

    /// Takes `more_bytes` from the file system, or nothing. io_error: it cannot allocate them for
    /// another reason than a lack of space.
    virtual DiskOutcome grow(std::uint64_t size_bytes, std::uint64_t more_bytes) = 0;

    /// Gives the space beyond `size_bytes` back. Returns whether other files can use it now.
    virtual bool shrink(std::uint64_t size_bytes) = 0;

    /// nullopt: unknown.
    [[nodiscard]] virtual std::optional<FileSystemSpace> file_system() const = 0;
};

}  // namespace broker
