// RunWatch: what a run tells its caller, who may end it. A result cannot depend on it, except that
// a run which was ended says so.
#pragma once

#include "sim/engine/scheduler.h"

#include <cstdint>
#include <string_view>

namespace brokersim {

class RunWatch {
public:
    RunWatch() = default;
    RunWatch(const RunWatch&) = delete;
    RunWatch& operator=(const RunWatch&) = delete;
    virtual ~RunWatch() = default;

    /// Whether the run must end before its next event.
    [[nodiscard]] virtual bool ends_run() const = 0;
    virtual void on_event(std::uint64_t event, Time now, const Work& work) = 0;
    /// An invariant was violated for the first time in this run, in the event before.
    virtual void on_first_violation(std::string_view /*rule*/) {}
    /// The last event is handled.
    virtual void on_end() = 0;
};

}  // namespace brokersim
