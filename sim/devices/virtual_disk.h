// The simulated disk of one broker: page cache, media, names, and what a crash leaves of them.
//
// It keeps the contract of env/disk.h and uses every freedom that contract leaves. This class
// takes operations and hands them to the parts that do the work:
//   DiskOperations   what was submitted and has not completed
//   OperationRunner  what an operation does, or leaves when it fails
//   DiskFiles        names and contents, as the machine sees them and as they are durable
//   DiskSpace        which operations get space on a disk with a capacity
//   PowerLoss        which unsynced changes survive
//   CrashImages      every choice that PowerLoss has, for callers that try them all
//   DiskFaults       errors, damage and lies of syncs that the faults in force cause
//
// After a process crash, completed changes stay in the cache, unsynced, and each operation in
// flight has happened fully, in part or not at all. After a power loss, a random subset of the
// unsynced sectors and directory operations survives, and one sector may be torn.
#pragma once

#include "broker_core/base/random.h"
#include "broker_core/env/disk.h"
#include "sim/devices/disk_files.h"
#include "sim/devices/disk_operations.h"
#include "sim/devices/disk_spec.h"
#include "sim/devices/disk_watcher.h"
#include "sim/devices/operation_runner.h"
#include "sim/devices/power_loss.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

using broker::FileHandle;

class VirtualDisk final : public broker::Disk {
public:
    VirtualDisk(std::uint64_t seed, std::uint32_t node, DiskTimer& timer, DiskWatcher& watcher,
                const DiskSpec& spec = {});

    // broker::Disk
    std::vector<std::string> list() override { return list_with_prefix({}); }
    std::vector<std::string> list_with_prefix(std::string_view prefix) override;
    broker::Result<Bytes> read(std::string_view name, std::uint64_t offset) override;
    void read(OpId op, std::string_view name, std::uint64_t offset, std::uint64_t length) override;
    [[nodiscard]] broker::UnwrittenEnd unwritten_end(std::string_view name) override;
    void drop_cached(std::string_view name) override;
    [[nodiscard]] std::uint64_t machine_start() const override { return files_.machine_start(); }
    FileHandle create(OpId op, std::string_view name) override;
    FileHandle reopen(std::string_view name) override;
    void close(FileHandle file) override;
    void keep_reserve(const broker::ReserveSize& size) override {
        files_.space().keep_reserve(size);
    }
    void mark_essential(FileHandle file) override;
    [[nodiscard]] std::uint64_t spare_reserve_bytes() const override;
    void write(OpId op, FileHandle file, std::uint64_t offset, ByteSpan data) override;
    [[nodiscard]] bool try_write_and_sync(OpId op, FileHandle file, std::uint64_t offset,
                                          ByteSpan data) override;
    void sync(OpId op, FileHandle file) override;
    void truncate(OpId op, FileHandle file, std::uint64_t size) override;
    void allocate(OpId op, FileHandle file, std::uint64_t size) override;
    void rename(OpId op, std::string_view from, std::string_view to) override;
    void remove(OpId op, std::string_view name) override;
    void sync_dir(OpId op) override;

    /// Completes the operation in `slot`, and returns its result.
    broker::DiskDone complete(std::uint32_t slot);
    /// See DiskOperations::retract().
    void retract(std::uint64_t count) { operations_.retract(count); }

    /// Simulates a process crash. A part of the operations in flight takes effect, at random
    /// unless the caller chooses it.
    CrashReport crash_process(const ChooseProgress& choose = {});
    /// Begins a power loss: the operations in flight become unsynced changes, which may survive.
    void leave_in_flight();
    /// Simulates a power loss. `shape` is random if it is not given. With LieFate::lost, a random
    /// part of the bytes that syncs falsely reported as durable is lost, at least one sector.
    CrashReport crash_power(std::optional<SurvivalShape> shape = std::nullopt,
                            LieFate lies = LieFate::come_true, NamesFate names = NamesFate::drawn);

    [[nodiscard]] const DiskOperations& operations() const { return operations_; }
    [[nodiscard]] DiskFiles& files() { return files_; }
    [[nodiscard]] const DiskFiles& files() const { return files_; }
    [[nodiscard]] DiskFaults& faults() { return faults_; }
    [[nodiscard]] const DiskFaults& faults() const { return faults_; }

private:
    void fill(DiskOperation& entry, FileHandle file, std::uint64_t offset, ByteSpan data);
    broker::DiskDone perform(DiskOperation& op);

    DiskSpec spec_;
    DiskFaults faults_;
    broker::Random random_;  // draws the effects of crashes and failed operations
    DiskOperations operations_;
    DiskFiles files_;
    OperationRunner runner_;
    PowerLoss power_loss_;
};

/// Lifts the capacity limit, and stops the lying syncs that the disk's profile causes.
inline void heal(VirtualDisk& disk) {
    disk.files().space().limit(0);
    disk.faults().lies.stop(no_element);
}

/// Whether `bytes` more fit on the disk.
[[nodiscard]] inline bool has_room(const VirtualDisk& disk, std::uint64_t bytes) {
    std::uint64_t const capacity = disk.files().spec().capacity;
    return capacity == 0 || disk.files().contents().allocated_bytes() + bytes <= capacity;
}

}  // namespace brokersim
