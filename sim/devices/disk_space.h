// DiskSpace: the free space of a simulated disk, and its reserve file.
//
// The broker's own SpaceReserve grows and shrinks the file. The file's first DiskSpec::reserve
// bytes come on top of the capacity, and it cannot become larger. Space that it gives back is free
// for every file, as on a real disk.
#pragma once

#include "broker_core/server/space_reserve.h"
#include "sim/devices/disk_operations.h"
#include "sim/devices/disk_spec.h"
#include "sim/devices/file_contents.h"

#include <optional>

namespace brokersim {

/// A use of the reserve against the manual. Rule L8 reports it.
enum class ReserveMisuse : std::uint8_t {
    withheld,          // an essential operation failed, although the file still held space
    spent_on_records,  // an ordinary file got space that belongs to the reserve
};

class DiskSpace final : private broker::ReserveFile {
public:
    DiskSpace(DiskSpec& spec, const FileContents& contents)
        : spec_{spec}, contents_{contents}, policy_{std::in_place, file()} {}

    /// Sets the capacity, and allows a reserve of the same size. 0: no limit.
    void limit(std::uint64_t capacity) { spec_.capacity = spec_.reserve = capacity; }

    void keep_reserve(const broker::ReserveSize& wanted);
    void on_process_death() { policy_.emplace(file()); }
    [[nodiscard]] std::uint64_t spare_bytes() const;

    // These require a capacity.
    /// Another program takes all free space.
    void fill_up();
    /// Whether the operation has all the space that it needs, perhaps from the reserve.
    bool find_space(const DiskOperation& op);
    /// How many bytes, from the offset of the write on, fit on the disk.
    [[nodiscard]] std::uint64_t room_for(const DiskOperation& write) const;

    [[nodiscard]] std::optional<ReserveMisuse> misuse() const { return misuse_; }

private:
    broker::ReserveFile& file() { return *this; }
    [[nodiscard]] broker::server::SpaceDemand demand_of(const DiskOperation& op) const;
    [[nodiscard]] std::uint64_t free_bytes() const;
    [[nodiscard]] bool fits(const DiskOperation& op) const;

    std::optional<std::uint64_t> open(IfMissing if_missing) override;
    broker::DiskOutcome grow(std::uint64_t size_bytes, std::uint64_t more_bytes) override;
    bool shrink(std::uint64_t size_bytes) override;
    [[nodiscard]] std::optional<broker::FileSystemSpace> file_system() const override;

    DiskSpec& spec_;
    const FileContents& contents_;
    std::optional<broker::server::SpaceReserve> policy_;  // of the present process
    bool exists_ = false;
    std::uint64_t size_bytes_ = 0;
    std::uint64_t peak_bytes_ = 0;    // Invariant: size_bytes_ <= peak_bytes_
    std::uint64_t wanted_bytes_ = 0;  // at least, by the present process
    std::optional<ReserveMisuse> misuse_;
};

}  // namespace brokersim
