// Inspector: repeats a run, and says of each event what happened in it and what it changed.
//
// The event log, the state at an event, the chain of causes and the panel of a run's page all come
// from its steps.
#pragma once

#include "reports/results/bundle.h"
#include "sim/devices/disk_operations.h"
#include "sim/engine/state_tree.h"
#include "sim/observer.h"
#include "sim/run.h"
#include "sim/trace.h"

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace brokersim {

/// Thrown to end a run after a given event; caught by the command that requested it.
struct RunLeft {
    std::uint64_t event = 0;
};

/// The event of the failure, or the last one of a run that does not fail.
std::uint64_t failed_at(const RunResult& result);

/// Both ends are inclusive.
struct EventRange {
    std::uint64_t from = 0;
    std::uint64_t to = UINT64_MAX;

    [[nodiscard]] bool has(std::uint64_t event) const { return event >= from && event <= to; }
    /// The events that are shown of a failure at `event`, unless the user names others.
    static EventRange around(std::uint64_t event);
};
inline constexpr EventRange no_events{1, 0};

/// All that happened in one event.
struct Step {
    struct Line {
        std::string text;
        std::string source = {};  // "FILE:LINE" if the system under test has reported it
        bool is_fault = false;
    };

    std::uint64_t event = 0;
    std::int64_t time_ns = 0;  // from the start of the run phase
    Work work;
    std::uint64_t cause = 0;  // the event that has scheduled this one
    std::uint64_t nodes = 0;  // those that made a step, started or ended; node N is bit N - 1
    std::uint32_t host = 0;   // of a message or a disk operation: its broker, from 0
    DiskOperation::Kind operation = {};  // of a disk operation
    std::vector<Line> lines = {};
    std::vector<StateTree::Change> changes = {};  // valid as long as the Inspector

    /// "datagram reaches n2"
    [[nodiscard]] std::string title() const;
};

class Inspector final : public RunObserver, public TraceSink {
public:
    struct Options {
        EventRange lines = no_events;  // the steps of these events have their lines
        /// The steps behind the first of these events have their changes. The first has the whole
        /// state as its changes, which for event 0 is the state before the run.
        EventRange state = no_events;
        std::optional<std::uint64_t> until = {};     // throws RunLeft after this event
        std::optional<std::uint64_t> break_at = {};  // raises SIGTRAP before this event
        std::function<void(Step&&)> on_step = {};    // for the events of either range
    };

    explicit Inspector(Options options) : options_{std::move(options)} {}

    /// The options of a run that this observes.
    [[nodiscard]] RunOptions attached(RunOptions options = {.judge = false, .diagnose = false});
    /// Adds a line to the step of an event.
    void remark(std::uint64_t event, std::string text) { remarks_.emplace(event, std::move(text)); }
    [[nodiscard]] const StateTree& state() const { return state_; }
    /// Adds to state() what is in flight now. Call it only from Options::on_step.
    void add_in_flight();

    /// One mark for each event, with its state hash from the result of the run. Event N has index
    /// N - 1.
    [[nodiscard]] std::vector<reports::EventMark> marks(const RunResult& result) const;

    // TraceSink
    [[nodiscard]] bool wants(std::uint64_t event) const override {
        return options_.lines.has(event);
    }
    void line(std::uint64_t event, Time time, std::string_view text) override {
        reported(event, time, text, {});
    }
    void reported(std::uint64_t event, Time time, std::string_view text,
                  std::string_view source) override;

    // RunObserver
    void on_machines(const Machines& machines) override;
    void on_event(std::uint64_t number, Time time, const Work& work) override;
    void after_event() override;
    void on_fault(std::uint32_t number, const ElementState& element, bool begins) override;
    void on_request_received(std::uint32_t node, std::uint32_t incarnation,
                             std::uint32_t connection, ByteSpan payload) override;
    void on_answer_sent(std::uint32_t node, std::uint32_t incarnation, std::uint32_t connection,
                        const RequestTag& tag, ByteSpan payload) override;

private:
    /// A host as it was after the last event.
    struct Seen {
        std::uint64_t steps = 0;
        std::uint32_t incarnation = 0;
        bool is_up = false;
        std::uint64_t submitted = 0;  // disk operations
    };

    /// Adds a line for each operation in flight that the host submitted after this many.
    void add_submissions(std::uint32_t host, std::uint64_t before);
    [[nodiscard]] std::string client_on(std::uint32_t connection) const;

    Options options_;
    const Machines* machines_ = nullptr;
    Step step_;
    StateTree state_;
    std::vector<Seen> seen_;
    bool has_fault_ = false;                // one began or ended in this event
    std::vector<std::uint64_t> scheduled_;  // by event: how many were scheduled up to its end
    std::vector<reports::EventMark> marks_;
    std::multimap<std::uint64_t, std::string> remarks_;
    /// By connection and correlation id: the API of each open request but Produce.
    std::map<std::pair<std::uint32_t, std::int32_t>, std::int16_t> apis_;
};

}  // namespace brokersim
