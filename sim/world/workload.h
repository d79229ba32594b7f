// Workload: the bursts of messages that the scenario asks for, over producers and partitions.
#pragma once

#include "broker_core/base/random.h"
#include "sim/world/senders.h"
#include "sim/world/setting.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

class Announcements;
class FaultEngine;
class TopicControl;

class Workload {
public:
    Workload(const Setting& setting, Senders& senders, const TopicControl& topics,
             FaultEngine& faults, Announcements& announcements);

    /// The run phase begins: steps that wait for a time are scheduled.
    void begin();
    void start_step(std::uint32_t step);
    /// The next message of a step.
    void produce_next(std::uint32_t step);
    /// Whether every step has begun, and has passed on all its messages.
    [[nodiscard]] bool is_done() const;
    /// As Announcements::tell().
    void on_event(std::string_view event, std::uint32_t host, std::uint64_t times,
                  std::string_view of, std::optional<std::uint32_t> partition);

    /// How many messages the scenario asks for, and how many of them the run phase was too short to
    /// hand to a producer. Those include the messages of a step whose event has not happened.
    [[nodiscard]] std::uint64_t asked() const { return next_message_ + left_over(); }
    [[nodiscard]] std::uint64_t left_over() const;
    /// The ids of the steps that have not begun.
    [[nodiscard]] std::vector<std::string> unstarted() const;
    /// How often a message was due, also while there was no topic for it.
    [[nodiscard]] std::uint64_t turns() const { return turns_; }

    /// Time that does not count for the windows of triggers, as in a live run.
    void postpone(Duration by) { began_ = began_ + by; }

    // What a phase event of the scheduler asks for (Work::target).
    static constexpr std::uint32_t step_begins = 1;
    static constexpr std::uint32_t step_produces = 2;

private:
    struct Step {
        std::uint32_t left = 0;  // messages to send
        std::uint64_t seen = 0;  // occurrences of the event that it waits for
        bool started = false;
        broker::Random random;  // for the targets of its trigger and of `via`
    };
    void schedule(Duration after, std::uint32_t what, std::uint32_t step) const;
    void on_step_event(std::uint32_t step, std::string_view event, std::uint32_t host,
                       std::uint64_t times, std::string_view of,
                       std::optional<std::uint32_t> partition);

    Setting setting_;
    Senders& senders_;
    const TopicControl& topics_;
    FaultEngine& faults_;
    Announcements& announcements_;
    std::vector<Step> steps_;
    std::vector<std::uint32_t> listeners_;  // ascending: steps that a named event triggers
    Time began_;                            // the run phase
    std::uint64_t turns_ = 0;
    std::uint32_t next_message_ = 0;  // round robin over producers and partitions
};

}  // namespace brokersim
