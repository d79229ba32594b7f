// Observers for repeating a run: they record its events, and can stop before or after one.
#pragma once

#include "files/output.h"
#include "reports/results/bundle.h"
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

    /// The events that are shown of a failure at `event`, unless the user names others.
    static EventRange around(std::uint64_t event);
};

/// Pass it as the sink of the run as well, for the brokers' own lines.
class EventLog final : public RunObserver, public TraceSink {
public:
    /// out: takes each printed line.
    explicit EventLog(std::function<void(std::string_view)> out =
                          [](std::string_view line) { add_text(line); })
        : out_{std::move(out)} {}

    /// Raises SIGTRAP before the event with this number, for a debugger.
    void break_at(std::uint64_t event) { break_at_ = event; }
    /// Ends the run (throws RunLeft) after the event with this number.
    void until(std::uint64_t event) { until_ = event; }
    /// Prints the events of this range; with `only`, an ascending list, just those among them.
    void print(EventRange range, std::optional<std::vector<std::uint64_t>> only = {}) {
        printed_ = range;
        only_ = std::move(only);
    }
    [[nodiscard]] bool wants(std::uint64_t event) const override;
    void line(std::uint64_t event, Time time, std::string_view text) override;
    /// Adds a line to the output of an event, if that event is printed.
    void remark(std::uint64_t event, std::string text) { remarks_.emplace(event, std::move(text)); }
    /// Prints the remarks of the current event. Called automatically when the next event begins;
    /// the caller must call it after the last event.
    void end_event();

    /// Collects the numbers of the events in which broker `node` acts.
    void watch(std::uint32_t node) { watched_ = node; }
    [[nodiscard]] const std::vector<std::uint64_t>& watched() const { return seen_; }

    void on_event(std::uint64_t number, Time time, const Work& work) override;
    void on_step(std::uint32_t node, std::uint32_t incarnation, const broker::Node& state) override;

    /// Adds what with_states() needs to the options of a run.
    [[nodiscard]] RunOptions marking(RunOptions options);
    /// Returns one mark per recorded event (kind, target and time), with the state hash after that
    /// event taken from `states`. Event N has index N - 1.
    [[nodiscard]] std::vector<reports::EventMark> with_states(
        const std::vector<std::uint64_t>& states) const;

private:
    std::function<void(std::string_view)> out_;
    std::multimap<std::uint64_t, std::string> remarks_;
    std::vector<reports::EventMark> marks_;
    std::optional<std::uint64_t> break_at_;
    std::optional<std::uint64_t> until_;
    EventRange printed_{1, 0};
    std::optional<std::vector<std::uint64_t>> only_;
    std::uint32_t watched_ = 0;
    std::uint64_t event_ = 0;
    Time time_;
    std::vector<std::uint64_t> seen_;
};

/// Whether an event is in an ascending list; without a list every event is.
bool is_listed(const std::optional<std::vector<std::uint64_t>>& events, std::uint64_t event);

/// Formats one line of the event log: "  11207  6.004183 s  text".
std::string event_line(std::uint64_t event, std::int64_t time_ns, std::string_view text);

}  // namespace brokersim
