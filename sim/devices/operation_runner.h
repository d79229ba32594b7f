// OperationRunner: what one operation of a simulated disk does when it completes, or when the
// machine fails before it does.
//
// An operation succeeds, or fails because of a fault in force or a full disk. A write may be cut
// short, with an error or (the caller asks for its end again) without. A failed sync is the trap of
// the page cache: some of the pages that it covered never reach the media, but they count as clean
// from then on. The cache shows the new bytes, no later sync covers them, and a power loss brings
// the old ones back (PostgreSQL's fsync errors of 2018; Rebello et al., ATC'20). A directory keeps
// its pending names: a journal tries again.
#pragma once

#include "broker_core/base/random.h"
#include "broker_core/env/disk.h"
#include "sim/devices/disk_files.h"
#include "sim/devices/disk_spec.h"
#include "sim/devices/power_loss.h"

#include <cstdint>
#include <string_view>

namespace brokersim {

class OperationRunner {
public:
    /// crash_random: draws the partial effects of failed and interrupted operations. PowerLoss and
    /// VirtualDisk share it, so that their draws come in the order of the events.
    OperationRunner(std::uint64_t seed, std::uint32_t node, const DiskSpec& spec, DiskFiles& files,
                    DiskFaults& faults, broker::Random& crash_random);

    broker::DiskDone complete(DiskOperation& op);
    /// Returns at most `length` bytes. Errors: as broker::Disk::read().
    broker::Result<Bytes> read(std::string_view name, std::uint64_t offset, std::uint64_t length);
    /// The process dies while the operation is in flight: it happened wholly, not at all, or (a
    /// write) up to a page border.
    void interrupt(DiskOperation& op, CrashReport& report);
    /// Power fails while the operation is in flight: it may survive like those that completed.
    void leave_in_flight(DiskOperation& op);

private:
    void perform(DiskOperation& op);
    broker::DiskOutcome sync(DiskOperation& op);
    /// Reports the errors that earlier syncs and writebacks left to this one.
    broker::DiskOutcome report_owed(std::uint32_t inode);
    void fail(DiskOperation& op, broker::DiskOutcome outcome);
    /// How many bytes are written of a write that was cut short: none (choice 0), up to a drawn
    /// page border (1), or all (2).
    std::uint64_t draw_part(const DiskOperation& op, std::uint64_t choice);
    void write_part(const DiskOperation& op, std::uint64_t length);
    /// What the media hold of pages that did not get there.
    enum class BadPages : std::uint8_t {
        old,            // their old bytes
        reported_good,  // old bytes, which come to light only if a power loss exposes the lie
    };
    /// Some of the pages that the sync covers fail. element: told the lie, if it is one.
    void fail_pages(std::uint32_t inode, std::uint64_t covers, BadPages bad_pages,
                    std::uint32_t element);
    /// The page cache writes the file back at once, which may fail. The next sync reports that.
    void write_back(std::uint32_t inode);

    [[nodiscard]] DiskWork work_of(const DiskOperation& op) const;
    /// Whether there is a change that the sync makes durable.
    [[nodiscard]] bool covers_anything(const DiskOperation& sync) const;
    [[nodiscard]] std::uint64_t free_bytes_for(const DiskOperation& op) const;
    /// Whether the disk has the space without which the operation does nothing.
    [[nodiscard]] bool has_room_for(const DiskOperation& op) const;
    /// How many bytes of a write have space.
    [[nodiscard]] std::uint64_t room_for_write(const DiskOperation& write) const;

    const DiskSpec& spec_;
    DiskFiles& files_;
    DiskFaults& faults_;
    broker::Random& random_;
    broker::Random short_random_;
};

}  // namespace brokersim
