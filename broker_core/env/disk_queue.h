// DiskQueue: lets a broker wait for its disk. Only a start does, before anything depends on it.
#pragma once

#include "broker_core/env/disk.h"

#include <cstddef>

namespace broker {

/// The operations of a Disk that were submitted and have not completed.
class DiskQueue {
public:
    DiskQueue() = default;
    DiskQueue(const DiskQueue&) = delete;
    DiskQueue& operator=(const DiskQueue&) = delete;
    virtual ~DiskQueue() = default;

    [[nodiscard]] virtual std::size_t pending() const = 0;

    /// Whether pending writes take so much memory that a start should wait for them before it reads
    /// further logs.
    [[nodiscard]] virtual bool is_backed_up() const = 0;

    /// Blocks until an operation completes. Its result does not also arrive as an event. Requires
    /// pending() > 0.
    virtual DiskDone wait() = 0;
};

}  // namespace broker
