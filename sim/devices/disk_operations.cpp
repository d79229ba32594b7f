// DiskOperations: stores the operations in flight, and counts the writes and syncs among them.
#include "sim/devices/disk_operations.h"

#include "broker_core/base/check.h"

#include <algorithm>
#include <utility>

namespace brokersim {
namespace {

DiskTimer::Op timing_of(DiskOperation::Kind kind) {
    switch (kind) {
        case DiskOperation::Kind::create:
        case DiskOperation::Kind::rename:
        case DiskOperation::Kind::remove:
            return DiskTimer::Op::name;
        case DiskOperation::Kind::write:
        case DiskOperation::Kind::truncate:
        case DiskOperation::Kind::allocate:
            return DiskTimer::Op::write;
        case DiskOperation::Kind::sync:
        case DiskOperation::Kind::sync_dir:
            return DiskTimer::Op::sync;
        case DiskOperation::Kind::read:
            break;
    }
    return DiskTimer::Op::read;
}

}  // namespace

[[gnu::flatten]] DiskOperation& DiskOperations::submit(OpId id, DiskOperation::Kind kind,
                                                       bool then_syncs) {
    std::uint32_t slot = 0;
    if (free_slots_.empty()) {
        slot = static_cast<std::uint32_t>(slots_.size());
        slots_.emplace_back();
    } else {
        slot = free_slots_.back();
        free_slots_.pop_back();
    }
    DiskOperation& op = slots_[slot];
    ++submitted_;
    op.id = id;
    op.number = submitted_;
    op.kind = kind;
    op.inode = 0;
    op.offset = 0;
    op.covers = 0;
    op.length = 0;
    op.data.clear();
    op.from.clear();
    op.to.clear();
    op.in_flight = true;
    op.then_syncs = then_syncs;
    writes_in_flight_ += op.is_write() ? 1U : 0U;
    syncs_in_flight_ += op.is_sync() || op.then_syncs ? 1U : 0U;
    timer_.schedule(then_syncs ? DiskTimer::Op::write_and_sync : timing_of(kind), slot);
    return op;
}

DiskOperation& DiskOperations::release(std::uint32_t slot) {
    DiskOperation& op = slots_[slot];
    CHECK(op.in_flight);
    op.in_flight = false;
    writes_in_flight_ -= op.is_write() ? 1U : 0U;
    syncs_in_flight_ -= op.is_sync() || op.then_syncs ? 1U : 0U;
    free_slots_.push_back(slot);
    return op;
}

[[gnu::flatten]] DiskOperation& DiskOperations::complete(std::uint32_t slot) {
    ++completed_;
    return release(slot);
}

void DiskOperations::retract(std::uint64_t count) {
    CHECK(count <= submitted_);
    for (std::uint32_t slot = 0; slot < slots_.size(); ++slot) {
        if (slots_[slot].in_flight && slots_[slot].number > submitted_ - count) {
            release(slot);
        }
    }
}

std::vector<DiskOperation> DiskOperations::take_all() {
    std::vector<DiskOperation> ops;
    for (std::uint32_t slot = 0; slot < slots_.size(); ++slot) {
        if (slots_[slot].in_flight) {
            ops.push_back(std::move(release(slot)));
        }
    }
    std::sort(ops.begin(), ops.end(), [](const DiskOperation& a, const DiskOperation& b) {
        return std::pair{a.id, a.number} < std::pair{b.id, b.number};
    });
    return ops;
}

}  // namespace brokersim
