// OpenFile: owns the handle of an open file, and closes it once the file is no longer needed.
#pragma once

#include "broker_core/env/disk.h"

#include <utility>

namespace broker::wal {

class OpenFile {
public:
    /// No file.
    OpenFile() = default;
    /// The disk must outlive this object.
    OpenFile(Disk& disk, FileHandle handle) : disk_{&disk}, handle_{handle} {}
    OpenFile(OpenFile&& other) noexcept
        : disk_{std::exchange(other.disk_, nullptr)}, handle_{other.handle_} {}
    OpenFile& operator=(OpenFile&& other) noexcept;
    OpenFile(const OpenFile&) = delete;
    OpenFile& operator=(const OpenFile&) = delete;
    ~OpenFile() { close(); }

    [[nodiscard]] FileHandle handle() const { return handle_; }

private:
    void close();

    Disk* disk_ = nullptr;  // nullptr: there is no file to close
    FileHandle handle_;
};

}  // namespace broker::wal
