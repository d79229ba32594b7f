// Workload: plays the scenario's steps (bursts of messages), spread over producers and partitions.
#pragma once

#include "broker_core/base/random.h"
#include "sim/kernel/run_context.h"
#include "sim/kernel/senders.h"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

class FaultEngine;
class TopicControl;

class Workload {
public:
    /// Receives the id of each step that has passed on all its messages.
    using StepDone = std::function<void(std::string_view step)>;
    Workload(const RunContext& run, Senders& senders, const TopicControl& topics,
             FaultEngine& faults, StepDone step_done);

    /// The run phase begins: steps that wait for a time are scheduled.
    void begin();
    void start_step(std::uint32_t step);
    /// Sends the next message of a step, and schedules the one after it.
    void produce_next(std::uint32_t step);
    /// Whether every step has begun, and has passed on all its messages.
    [[nodiscard]] bool is_done() const;
    /// Counts an event for the steps that wait for it. Parameters as in FaultEngine::on_event().
    void on_event(std::string_view event, std::uint32_t host, std::uint64_t times,
                  std::string_view of, std::optional<std::uint32_t> partition);

    /// asked(): how many messages the scenario asks for. left_over(): how many of them were never
    /// passed to a producer, because the run phase ended or their step was never triggered.
    [[nodiscard]] std::uint64_t asked() const { return next_message_ + left_over(); }
    [[nodiscard]] std::uint64_t left_over() const;
    /// The ids of the steps that have not begun.
    [[nodiscard]] std::vector<std::string> unstarted() const;
    /// How often a message was due, even if no topic existed to send it to.
    [[nodiscard]] std::uint64_t turns() const { return turns_; }

    /// Shifts the time windows of triggers, by the time that a run on real brokers spent in a
    /// user's command.
    void postpone(Duration by) { began_ = began_ + by; }

    // Values of Work::target in the workload's WorkKind::phase events.
    static constexpr std::uint32_t step_begins = 1;
    static constexpr std::uint32_t step_produces = 2;

private:
    struct Step {
        std::uint32_t left = 0;  // messages to send
        std::uint64_t seen = 0;  // occurrences of the event that it waits for
        bool started = false;
        /// Draws the hosts that the step's trigger and its `via` setting select.
        broker::Random random;
    };
    void schedule(Duration after, std::uint32_t what, std::uint32_t step) const;
    void on_step_event(std::uint32_t step, std::string_view event, std::uint32_t host,
                       std::uint64_t times, std::string_view of,
                       std::optional<std::uint32_t> partition);

    RunContext run_;
    Senders& senders_;
    const TopicControl& topics_;
    FaultEngine& faults_;
    StepDone step_done_;
    std::vector<Step> steps_;
    std::vector<std::uint32_t> listeners_;  // ascending: steps that a named event triggers
    Time began_;                            // when the run phase began
    std::uint64_t turns_ = 0;
    std::uint32_t next_message_ = 0;  // round robin over producers and partitions
};

}  // namespace brokersim
