// FileReplacement: durably gives a small file a new content, in four steps: temporary name, sync,
// rename, sync of the directory. A crash leaves the old file or the new one.
#pragma once

#include "broker_core/env/disk.h"
#include "broker_core/wal/fresh_file.h"

#include <string>
#include <utility>

namespace broker::wal {

class FileReplacement {
public:
    FileReplacement(std::string name, Disk& disk, OpIds& ops)
        : disk_{disk}, ops_{ops}, file_{std::move(name), disk, ops} {}

    /// Call once.
    void begin(ByteSpan content);

    /// Returns whether the operation belongs to this file.
    bool on_disk_done(const DiskDone& done);

    [[nodiscard]] bool begun() const { return begun_; }
    [[nodiscard]] bool durable() const { return durable_; }
    /// A full disk is no failure, unless it rejects the sync of the directory.
    [[nodiscard]] bool failed() const { return failed_ || file_.failed(); }
    [[nodiscard]] FreshFile& file() { return file_; }

private:
    Disk& disk_;
    OpIds& ops_;
    FreshFile file_;
    OpId directory_sync_;
    bool begun_ = false;
    bool durable_ = false;
    bool failed_ = false;
};

}  // namespace broker::wal
