// Accounts for the space of a disk with a capacity, and watches who gets the reserve.
#include "sim/devices/disk_space.h"

#include <algorithm>

namespace brokersim {

using broker::server::SpaceDemand;

/// Scales the sizes down to the reserve that the scenario allows. Starts and bases get a quarter.
void DiskSpace::keep_reserve(const broker::ReserveSize& wanted) {
    if (spec_.capacity == 0) {
        return;
    }
    wanted_bytes_ = std::min(wanted.bytes, spec_.reserve / 4);
    policy_->keep({.bytes = wanted_bytes_,
                   .writes = wanted_bytes_ == wanted.bytes ? wanted.writes : 0,
                   .entry_bytes = std::min(wanted.entry_bytes, spec_.reserve - wanted_bytes_)});
}

std::uint64_t DiskSpace::spare_bytes() const {
    return spec_.capacity > 0 ? policy_->spare_bytes() : 0;
}

std::uint64_t DiskSpace::free_bytes() const {
    std::uint64_t const limit = spec_.capacity + peak_bytes_ - size_bytes_;
    return limit - std::min(contents_.allocated_bytes(), limit);
}

void DiskSpace::fill_up() {
    spec_.capacity -= std::min(free_bytes(), spec_.capacity - 1);
}

std::uint64_t DiskSpace::room_for(const DiskOperation& write) const {
    std::uint64_t const allocated = contents_.at(write.inode).allocated;
    return (allocated > write.offset ? allocated - write.offset : 0) + free_bytes();
}

SpaceDemand DiskSpace::demand_of(const DiskOperation& op) const {
    if (op.kind == DiskOperation::Kind::create || op.kind == DiskOperation::Kind::rename) {
        return {SpaceDemand::Kind::name};
    }
    if (op.kind == DiskOperation::Kind::allocate) {
        return {SpaceDemand::Kind::allocate, contents_.at(op.inode).essential, op.offset};
    }
    if (op.is_write()) {
        return {SpaceDemand::Kind::write, contents_.at(op.inode).essential, op.data.size()};
    }
    return {};
}

bool DiskSpace::fits(const DiskOperation& op) const {
    constexpr std::uint64_t name_bytes = 512;  // that a new directory entry may need
    if (op.kind == DiskOperation::Kind::create || op.kind == DiskOperation::Kind::rename) {
        return free_bytes() >= name_bytes;
    }
    if (op.kind == DiskOperation::Kind::allocate) {
        return op.offset <= contents_.at(op.inode).allocated + free_bytes();
    }
    return !op.is_write() || room_for(op) >= op.data.size();
}

bool DiskSpace::find_space(const DiskOperation& op) {
    constexpr std::uint64_t unfilled_max = 32 << 10;  // the reserve grows in steps
    SpaceDemand const demand = demand_of(op);
    bool const is_admitted = policy_->admit(demand);
    std::uint64_t const held = size_bytes_;
    unsigned attempt = 0;
    while (is_admitted && !fits(op) && policy_->release_for(demand, attempt)) {
        ++attempt;
    }
    bool const has_space = is_admitted && fits(op);
    if (demand.kind == SpaceDemand::Kind::name || demand.file_is_essential) {
        if (!has_space && size_bytes_ > 0) {
            misuse_ = ReserveMisuse::withheld;
        }
    } else if (size_bytes_ < held ||
               (has_space && demand.kind == SpaceDemand::Kind::allocate &&
                size_bytes_ + unfilled_max < std::min(peak_bytes_, wanted_bytes_))) {
        misuse_ = ReserveMisuse::spent_on_records;
    }
    return has_space;
}

std::optional<std::uint64_t> DiskSpace::open(IfMissing if_missing) {
    exists_ = exists_ || if_missing == IfMissing::create;
    return exists_ ? std::optional{size_bytes_} : std::nullopt;
}

broker::DiskOutcome DiskSpace::grow(std::uint64_t size_bytes, std::uint64_t more_bytes) {
    std::uint64_t const size = size_bytes + more_bytes;
    if (size > spec_.reserve) {
        return broker::DiskOutcome::io_error;  // as EFBIG
    }
    if (std::min(size, peak_bytes_) > size_bytes_ + free_bytes()) {
        return broker::DiskOutcome::no_space;
    }
    size_bytes_ = std::max(size_bytes_, size);
    peak_bytes_ = std::max(peak_bytes_, size);
    return broker::DiskOutcome::ok;
}

bool DiskSpace::shrink(std::uint64_t size_bytes) {
    size_bytes_ = std::min(size_bytes_, size_bytes);
    return true;
}

std::optional<broker::FileSystemSpace> DiskSpace::file_system() const {
    // The broker takes only a share of a file system, and that share is to be the allowed reserve.
    constexpr std::uint64_t share = 8;
    return broker::FileSystemSpace{
        .free_bytes = free_bytes() + share * (spec_.reserve - peak_bytes_),
        .total_bytes = spec_.capacity + share * spec_.reserve};
}

}  // namespace brokersim
