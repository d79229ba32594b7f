// Grows and shrinks the reserve file. A file system that cannot allocate it leaves the broker
// without a reserve, and changes nothing else.
#include "broker_core/server/space_reserve.h"

#include <algorithm>

namespace broker::server {
namespace {

constexpr std::uint64_t reserve_step_bytes = 16 << 10;

bool is_essential(const SpaceDemand& demand) {
    return demand.kind == SpaceDemand::Kind::name || demand.file_is_essential;
}

}  // namespace

void SpaceReserve::keep(const ReserveSize& wanted) {
    std::optional<std::uint64_t> const found = file_.open(
        wanted.bytes > 0 ? ReserveFile::IfMissing::create : ReserveFile::IfMissing::fail);
    if (!found) {
        return;
    }
    is_open_ = true;
    wanted_ = wanted;
    size_bytes_ = *found;
    inherited_bytes_ = size_bytes_ - std::min(size_bytes_, wanted_.bytes);
    fill();
}

bool SpaceReserve::admit(const SpaceDemand& demand) {
    if (!is_open_ || is_essential(demand)) {
        return true;
    }
    if (demand.kind == SpaceDemand::Kind::write && demand.bytes > largest_write_bytes_) {
        largest_write_bytes_ = demand.bytes;
        fill();
    }
    // Otherwise small segments would take what each release leaves over, until nothing is left.
    return demand.kind != SpaceDemand::Kind::allocate || fill();
}

bool SpaceReserve::release_for(const SpaceDemand& demand, unsigned attempt) {
    if (!is_essential(demand) || size_bytes_ == 0) {
        return false;
    }
    // Each attempt costs a sync, so the first one gives enough if the need is known.
    bool const is_known = attempt == 0 && demand.kind == SpaceDemand::Kind::allocate;
    size_bytes_ -=
        std::min(size_bytes_, (reserve_step_bytes << attempt) + (is_known ? demand.bytes : 0));
    // A sync is never repeated. Its caller writes the file again, and finds the released space.
    return file_.shrink(size_bytes_) && demand.kind != SpaceDemand::Kind::sync;
}

std::uint64_t SpaceReserve::spare_bytes() const {
    return size_bytes_ - std::min(size_bytes_, kept_bytes_);
}

bool SpaceReserve::fill() {
    plan_for_entries();
    std::uint64_t const to_keep = wanted_.bytes + wanted_.writes * largest_write_bytes_;
    std::uint64_t const wanted_bytes = to_keep + entry_bytes_;
    bool had_space = true;
    for (std::uint64_t more = wanted_bytes - std::min(size_bytes_, wanted_bytes);
         more >= reserve_step_bytes && size_bytes_ < wanted_bytes; more /= 2) {
        DiskOutcome const outcome = file_.grow(size_bytes_, more);
        size_bytes_ += outcome == DiskOutcome::ok ? more : 0;
        had_space = had_space && outcome != DiskOutcome::no_space;
    }
    // A large write on a full disk must not take the part for entries.
    std::uint64_t const rest = size_bytes_ - std::min(size_bytes_, entry_bytes_);
    kept_bytes_ = std::max({kept_bytes_, wanted_.bytes, std::min(to_keep, rest)});
    return had_space;
}

/// Entries get only a share of the free space: on a full disk, retention frees space for records.
void SpaceReserve::plan_for_entries() {
    constexpr std::uint64_t plenty_bytes = 1 << 30;
    constexpr std::uint64_t share = 8;
    std::optional<FileSystemSpace> const space = file_.file_system();
    if (!space || space->free_bytes > plenty_bytes) {
        return;
    }
    entry_bytes_ = std::min({std::max({entry_bytes_, inherited_bytes_, space->free_bytes / share}),
                             space->total_bytes / share, wanted_.entry_bytes});
}

}  // namespace broker::server
