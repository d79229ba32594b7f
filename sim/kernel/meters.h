// Meters: each follows one measurement of scenarios/src/format/condition.h through a run.
#pragma once

#include "reports/history.h"
#include "sim/kernel/run_context.h"
#include "sim/kernel/workload.h"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace brokersim {

/// The part of a run in which something counts. A bound that is not known yet is Time::never().
struct TimeWindow {
    Time from;
    Time until;

    [[nodiscard]] bool has(Time time) const { return time >= from && time < until; }
};

class Meter {
public:
    virtual ~Meter() = default;

    /// A meter of the history gets each op once, in their order.
    virtual void add(const reports::History::Op& /*op*/, const TimeWindow& /*window*/) {}
    /// Call it when the history is complete, before the last read().
    virtual void finish(const TimeWindow& /*window*/) {}
    /// Call it at least after each change of the value. Returns nullopt if there is none now.
    virtual std::optional<std::int64_t> read(Time now, const TimeWindow& window) = 0;

    /// The host that the last value was about, if any: the leader, or the slowest voter.
    std::uint32_t host = 0;
};

/// The parts of a run that meters read. They must outlive the meters.
struct MeteredRun {
    RunContext run;
    const reports::History& history;
    const Workload& workload;
};

struct Metered {
    std::string name;  // "leader(orders/0)"
    std::unique_ptr<Meter> meter;
};

/// One meter, or one for each partition, group or broker for which the condition must hold.
std::vector<Metered> meters_for(const Condition& condition, const MeteredRun& of);

/// The condition that the trigger of a run waits for.
Condition condition_of(const Trigger& trigger, const RunConfig& config);
/// A trigger that counts the event of a Measure::event, and never fires.
Trigger counter_of(const Condition& condition);

}  // namespace brokersim
