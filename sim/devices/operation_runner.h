// OperationRunner: the effect of one simulated disk operation, whether it completes or a crash
// interrupts it.
//
// An operation succeeds, or fails because of an active fault or a full disk. A write may be cut
// short, either with an error or as a short write that the caller must continue. A failed sync
// behaves as on Linux: some of its pages never reach the media, but are marked clean. The cache
// shows the new bytes, no later sync writes them, and a power loss brings the old ones back
// (PostgreSQL's fsync errors of 2018; Rebello et al., ATC'20). A failed directory sync keeps its
// operations pending, because a journal retries them.
#pragma once

#include "broker_core/base/random.h"
#include "broker_core/env/disk.h"
#include "sim/devices/disk_files.h"
#include "sim/devices/disk_spec.h"
#include "sim/devices/power_loss.h"

#include <cstdint>
#include <functional>
#include <string_view>

namespace brokersim {

/// Decides how far an operation in flight has got when its process dies. Returns a number below
/// `ways`. 0: it did not happen; 1: it happened; k: a write happened up to its (k-1)th page
/// boundary.
using ChooseProgress = std::function<std::uint32_t(const DiskOperation& op, std::uint32_t ways)>;

class OperationRunner {
public:
    /// crash_random: draws the partial effects of failed and interrupted operations. PowerLoss and
    /// VirtualDisk share it, so that their draws come in the order of the events.
    OperationRunner(std::uint64_t seed, std::uint32_t node, const DiskSpec& spec, DiskFiles& files,
                    DiskFaults& faults, broker::Random& crash_random);

    broker::DiskDone complete(DiskOperation& op);
    /// Returns at most `length` bytes. Errors: as broker::Disk::read().
    broker::Result<Bytes> read(std::string_view name, std::uint64_t offset, std::uint64_t length);
    /// Applies an operation that was in flight when the process died: fully, not at all, or (a
    /// write) up to a page boundary. choose: empty to draw that.
    void interrupt(DiskOperation& op, const ChooseProgress& choose, CrashReport& report);
    /// Adds an operation that was in flight at a power loss to the unsynced changes, which may
    /// survive.
    void leave_in_flight(DiskOperation& op);

private:
    void perform(DiskOperation& op);
    broker::DiskOutcome sync(DiskOperation& op);
    /// Reports the deferred errors of earlier syncs and writebacks, as the outcome of a sync.
    broker::DiskOutcome report_owed(std::uint32_t inode);
    void fail(DiskOperation& op, broker::DiskOutcome outcome);
    /// How many bytes of an interrupted write take effect: none (choice 0), up to a random page
    /// boundary (1), or all (2).
    std::uint64_t draw_part(const DiskOperation& op, std::uint64_t choice);
    void write_part(const DiskOperation& op, std::uint64_t length);
    /// How a sync treats the pages that it fails to write.
    enum class BadPages : std::uint8_t {
        old,            // the media keep their old bytes
        reported_good,  // the sync lies: a power loss may bring the old bytes back
    };
    /// Fails a random part of the pages that a sync covers. element: the fault that is blamed for a
    /// lie.
    void fail_pages(std::uint32_t inode, std::uint64_t covers, BadPages bad_pages,
                    std::uint32_t element);
    /// Simulates an immediate writeback of the file, which may fail. The next sync reports the
    /// error.
    void write_back(std::uint32_t inode);

    [[nodiscard]] DiskWork work_of(const DiskOperation& op) const;
    /// Whether there is a change that the sync makes durable.
    [[nodiscard]] bool covers_anything(const DiskOperation& sync) const;

    const DiskSpec& spec_;
    DiskFiles& files_;
    DiskFaults& faults_;
    broker::Random& random_;
    broker::Random short_random_;
};

}  // namespace brokersim
