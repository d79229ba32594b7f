// DiskSchedule: decides when each operation of one host's disk completes.
//
// Normally a completion is an event of the run. A start, however, is a single event: the operations
// that it waits for complete inside that event, and their time is charged to the process
// afterwards.
#pragma once

#include "broker_core/env/disk_queue.h"
#include "sim/devices/disk_operations.h"
#include "sim/kernel/run_context.h"

#include <optional>
#include <vector>

namespace brokersim {

struct Machine;

/// A disk operation whose completion is not scheduled yet.
struct HeldOperation {
    std::uint32_t slot;
    Duration takes;  // its remaining duration once it is released
};

class DiskSchedule final : public DiskTimer, public broker::DiskQueue {
public:
    DiskSchedule(const RunContext& run, Machine& host) : run_{run}, host_{host} {}

    // DiskTimer
    void schedule(Op op, std::uint32_t slot) override;

    // broker::DiskQueue
    [[nodiscard]] std::size_t pending() const override;
    /// Never: the rules could not watch the steps inside a start. Drills run that case.
    [[nodiscard]] bool is_backed_up() const override { return false; }
    /// Only between begin_start() and end_start().
    broker::DiskDone wait() override;

    /// Completes an operation, and informs the trace and the faults.
    broker::DiskDone complete(std::uint32_t slot);

    void begin_start() { start_.emplace(); }
    /// Schedules the operations that the start has not waited for. Returns how long it has waited.
    Duration end_start();

private:
    struct Start {
        std::vector<HeldOperation> pending;
        Duration waited;
    };

    [[nodiscard]] Duration draw_duration(Op op);
    /// Schedules the completion, or holds the operation while the disk is stalled.
    void release(const HeldOperation& operation);

    RunContext run_;
    Machine& host_;
    std::optional<Start> start_;
};

}  // namespace brokersim
