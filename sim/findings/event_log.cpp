// Records events, stops before or after one, and prints them.
#include "sim/findings/event_log.h"

#include "reports/diagnosis/timeline.h"
#include "sim/engine/work_text.h"

#include <fmt/core.h>

#include <algorithm>
#include <csignal>
#include <cstdio>

namespace brokersim {

std::string event_line(std::uint64_t event, std::int64_t time_ns, std::string_view text) {
    return fmt::format("{:>8}  {:>12}  {}\n", event, reports::seconds_text(time_ns), text);
}

std::uint64_t failed_at(const RunResult& result) {
    return result.diagnosis.event > 0 ? result.diagnosis.event : result.events;
}

EventRange EventRange::around(std::uint64_t event) {
    constexpr std::uint64_t before = 200;
    constexpr std::uint64_t after = 20;
    return {event - std::min(event, before), event + after};
}

bool is_listed(const std::optional<std::vector<std::uint64_t>>& events, std::uint64_t event) {
    return !events || std::binary_search(events->begin(), events->end(), event);
}

void EventLog::on_step(std::uint32_t node, std::uint32_t /*incarnation*/,
                       const broker::Node& /*state*/) {
    if (node == watched_ && (seen_.empty() || seen_.back() != event_)) {
        seen_.push_back(event_);
    }
}

bool EventLog::wants(std::uint64_t event) const {
    return event >= printed_.from && event <= printed_.to && is_listed(only_, event);
}

void EventLog::line(std::uint64_t event, Time time, std::string_view text) {
    if (wants(event)) {
        out_(event_line(event, time.nanoseconds(), "    " + std::string{text}));
    }
}

void EventLog::end_event() {
    auto const [first, last] = remarks_.equal_range(event_);
    for (auto remark = first; remark != last; ++remark) {
        line(event_, time_, remark->second);
    }
}

void EventLog::on_event(std::uint64_t number, Time time, const Work& work) {
    end_event();
    event_ = number;
    time_ = time;
    if (until_ && number > *until_) {
        throw RunLeft{number - 1};
    }
    if (wants(number)) {
        out_(event_line(number, time.nanoseconds(),
                        work_text(static_cast<std::uint8_t>(work.kind), work.target)));
    }
    if (marks_.size() < reports::event_marks_max) {
        marks_.push_back(reports::EventMark{0, static_cast<std::uint8_t>(work.kind), work.target,
                                            time.nanoseconds()});
    }
    if (break_at_ == number) {
        std::fflush(nullptr);
        std::raise(SIGTRAP);
    }
}

RunOptions EventLog::marking(RunOptions options) {
    options.observer = this;
    options.keep_states = true;
    options.states_max = reports::event_marks_max + 1;  // the first is the initial state
    return options;
}

std::vector<reports::EventMark> EventLog::with_states(
    const std::vector<std::uint64_t>& states) const {
    std::vector<reports::EventMark> marks = marks_;
    for (std::size_t i = 0; i < marks.size() && i + 1 < states.size(); ++i) {
        marks[i].state = static_cast<std::uint32_t>(states[i + 1] ^ (states[i + 1] >> 32U));
    }
    return marks;
}

}  // namespace brokersim
