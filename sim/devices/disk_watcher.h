// DiskWatcher: receives the true state of a simulated disk for the oracle; the broker never sees
// it.
#pragma once

#include "broker_core/base/bytes.h"
#include "sim/devices/disk_file.h"

#include <cstdint>
#include <string_view>

namespace brokersim {

class DiskWatcher {
public:
    DiskWatcher() = default;
    DiskWatcher(const DiskWatcher&) = delete;
    DiskWatcher& operator=(const DiskWatcher&) = delete;
    virtual ~DiskWatcher() = default;

    /// A file was created; `inode` is never used twice on one node.
    virtual void file_created(std::uint32_t node, std::uint32_t inode, std::string_view name) = 0;
    /// A write completed into the cache.
    virtual void written(std::uint32_t node, std::uint32_t inode, std::uint64_t offset,
                         broker::ByteSpan data) = 0;
    /// A sync made an earlier write durable.
    virtual void durable(std::uint32_t node, std::uint32_t inode, std::uint64_t offset,
                         broker::ByteSpan data) = 0;
    /// A failed sync undid the writes that it covered. `content` is the whole file as it reads now.
    virtual void reverted(std::uint32_t node, std::uint32_t inode, broker::ByteSpan content) = 0;
    /// A name now refers to this file, either visibly or durably.
    virtual void linked(std::uint32_t node, std::uint32_t inode, std::string_view name,
                        bool durably) = 0;
    virtual void unlinked(std::uint32_t node, std::string_view name, bool durably) = 0;
    /// Reports a file that survived a power loss.
    virtual void survived(std::uint32_t node, std::uint32_t inode, std::string_view name,
                          const FileBytes& content) = 0;
    /// Called before the survived() calls. A file that they do not report is gone.
    virtual void power_lost(std::uint32_t node) = 0;
    /// Called after the last survived().
    virtual void survivors_told(std::uint32_t node) = 0;
};

/// Ignores all calls. For disks without an oracle.
class NullDiskWatcher final : public DiskWatcher {
public:
    void file_created(std::uint32_t, std::uint32_t, std::string_view) override {}
    void written(std::uint32_t, std::uint32_t, std::uint64_t, broker::ByteSpan) override {}
    void durable(std::uint32_t, std::uint32_t, std::uint64_t, broker::ByteSpan) override {}
    void reverted(std::uint32_t, std::uint32_t, broker::ByteSpan) override {}
    void linked(std::uint32_t, std::uint32_t, std::string_view, bool) override {}
    void unlinked(std::uint32_t, std::string_view, bool) override {}
    void survived(std::uint32_t, std::uint32_t, std::string_view, const FileBytes&) override {}
    void power_lost(std::uint32_t) override {}
    void survivors_told(std::uint32_t) override {}
};

}  // namespace brokersim
