// Workload: plays the scenario's steps (bursts of messages), spread over producers and partitions.
#pragma once

#include "broker_core/base/random.h"
#include "sim/kernel/run_context.h"

#include <cstdint>
#include <deque>
#include <string>
#include <vector>

namespace brokersim {

class Workload {
public:
    explicit Workload(const RunContext& run);

    /// The run phase begins: steps that wait for a time are scheduled.
    void begin();
    void start_step(std::uint32_t step);
    /// Sends the next message of a step, and schedules the one after it.
    void produce_next(std::uint32_t step);
    /// Whether every step has begun, and has passed on all its messages.
    [[nodiscard]] bool is_done() const;
    /// asked(): how many messages the scenario asks for. left_over(): how many of them were never
    /// passed to a producer, because the run phase ended or their step was never triggered.
    [[nodiscard]] std::uint64_t asked() const { return next_message_ + left_over(); }
    [[nodiscard]] std::uint64_t left_over() const;
    /// The ids of the steps that have not begun.
    [[nodiscard]] std::vector<std::string> unstarted() const;
    /// How often a message was due, even if no topic existed to send it to.
    [[nodiscard]] std::uint64_t turns() const { return turns_; }

    /// A message as the workload passed it to its producer.
    struct Message {
        Time at;
        std::uint32_t number = 0;    // its place in messages()
        std::uint32_t producer = 0;  // from 1
        std::uint32_t partition = 0;
        std::uint32_t step = 0;
    };
    /// Makes messages() list all that follow. Call it before the run phase.
    void keep_messages() { keeps_messages_ = true; }
    [[nodiscard]] const std::deque<Message>& messages() const { return messages_; }
    /// The message with this sequence number of a producer (from 1); nullptr if it is none of the
    /// workload's.
    [[nodiscard]] const Message* find(std::uint32_t producer, std::int64_t sequence) const;

    // Values of Work::target in the workload's WorkKind::phase events.
    static constexpr std::uint32_t step_begins = 1;
    static constexpr std::uint32_t step_produces = 2;

private:
    struct Step {
        std::uint32_t left = 0;  // messages to send
        bool started = false;
        /// Draws the hosts that the step's trigger and its `via` setting select.
        broker::Random random;
        std::vector<std::uint32_t> partitions = {};  // those of StepConfig::to
        std::uint32_t sent = 0;
    };
    void schedule(Duration after, std::uint32_t what, std::uint32_t step) const;

    RunContext run_;
    std::vector<Step> steps_;
    std::uint64_t turns_ = 0;
    std::uint32_t next_message_ = 0;  // round robin over producers and partitions
    bool keeps_messages_ = false;
    std::deque<Message> messages_;  // they keep their addresses
};

}  // namespace brokersim
