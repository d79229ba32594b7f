// ConditionWatch: judges the expectations of a scenario, and fires the triggers that wait for a
// condition. Only a run that has either has one.
//
// It reads the cluster after each event. It reads the history after the run, unless a trigger needs
// it earlier.
#pragma once

#include "sim/kernel/meters.h"
#include "sim/rules/measured.h"

#include <deque>
#include <memory>
#include <vector>

namespace brokersim {

class ConditionWatch {
public:
    /// Requires that the faults are connected.
    explicit ConditionWatch(const MeteredRun& of);
    ConditionWatch(const ConditionWatch&) = delete;
    ConditionWatch& operator=(const ConditionWatch&) = delete;
    ~ConditionWatch();

    /// Returns the conditions of the expectations, cues and triggers, and their right sides.
    static std::vector<Condition> conditions_of(const RunConfig& config);

    /// Call after each event, with its number; 0 if events have none.
    void look(std::uint64_t event);
    /// One for each expectation, in their order. Call it once, when the history is complete.
    std::vector<Measured> finish();

private:
    class Tracker;
    struct Awaited;
    class Cued;

    MeteredRun of_;
    const RunContext& run_ = of_.run;
    Time settled_ = Time::never();  // when the final read began
    std::vector<std::unique_ptr<Tracker>> trackers_;
    std::vector<std::unique_ptr<Awaited>> awaited_;
    std::size_t ops_seen_ = 0;  // by the meters of triggers and cues
    std::deque<Time> event_times_;
};

}  // namespace brokersim
