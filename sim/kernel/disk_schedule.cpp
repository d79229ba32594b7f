// Draws the duration of each disk operation, and applies slow_disk and disk_stall faults to it.
#include "sim/kernel/disk_schedule.h"

#include "broker_core/base/check.h"
#include "sim/devices/operation_text.h"
#include "sim/kernel/machine.h"

#include <fmt/core.h>

#include <algorithm>

namespace brokersim {

void DiskSchedule::schedule(Op op, std::uint32_t slot) {
    HeldOperation operation{slot, draw_duration(op)};
    if (op == Op::write_and_sync) {
        operation.takes += draw_duration(Op::sync);
    }
    if (start_) {
        start_->pending.push_back(operation);
    } else {
        release(operation);
    }
}

Duration DiskSchedule::draw_duration(Op op) {
    const RunConfig& config = run_.config;
    const Distribution& distribution = op == Op::sync                       ? config.disk_sync
                                       : op == Op::read && config.disk_read ? *config.disk_read
                                                                            : config.disk_write;
    std::int64_t const drawn = distribution.draw(host_.draws.disk_times);
    Duration takes = Duration{drawn} * config.disks[host_.index()].slowness;
    std::optional<Strengths::Strength> const slowed = host_.limits.slowness.disk.strongest();
    host_.activity.disk_timed += drawn > 0 ? 1 : 0;
    if (slowed && slowed->value > 1 && drawn > 0) {
        takes = takes * slowed->value;
        host_.running.slowed_until = std::max(host_.running.slowed_until, run_.now() + takes);
        run_.faults.mark_effective(slowed->element);
    }
    return takes;
}

void DiskSchedule::release(const HeldOperation& operation) {
    if (meets_stall(host_, run_.now(), run_.faults)) {
        host_.running.held_ops.push_back(operation);
        return;
    }
    run_.scheduler.push(run_.now() + operation.takes, Work{WorkKind::disk_done, host_.index(),
                                                           host_.incarnation, operation.slot});
}

std::size_t DiskSchedule::pending() const {
    return host_.disk->operations().in_flight();
}

broker::DiskDone DiskSchedule::wait() {
    CHECK(start_ && !start_->pending.empty());
    auto const first = std::ranges::min_element(start_->pending, {}, &HeldOperation::takes);
    HeldOperation const operation = *first;
    start_->pending.erase(first);
    start_->waited += operation.takes;
    for (HeldOperation& other : start_->pending) {
        other.takes = other.takes - operation.takes;
    }
    return complete(operation.slot);
}

broker::DiskDone DiskSchedule::complete(std::uint32_t slot) {
    run_.trace.line([&] {
        return host_.owner_of(host_.disk->operations().at(slot).id) +
               operation_text(*host_.disk, slot);
    });
    broker::DiskDone done = host_.disk->complete(slot);
    run_.trace.fold(done.op.value());
    bool const failed = done.outcome != broker::DiskOutcome::ok;
    if (failed) {
        run_.trace.line([&] {
            return fmt::format(
                "n{}/{} disk: {}", host_.number, host_.incarnation,
                done.outcome == broker::DiskOutcome::no_space ? "no space" : "error");
        });
    }
    if (failed || done.missing > 0 || !done.content.empty()) {
        credit_disk(host_, run_.faults);  // a read may be wrong, or short, without an error
    }
    return done;
}

Duration DiskSchedule::end_start() {
    Start const start = std::move(*start_);
    start_.reset();
    for (const HeldOperation& operation : start.pending) {
        release(operation);
    }
    return start.waited;
}

}  // namespace brokersim
