// RunWatch: lets the caller of a run follow its events and end it early. A watch cannot change a
// result in any other way, and the result records that the run was ended.
#pragma once

#include "sim/engine/scheduler.h"

#include <cstdint>
#include <string_view>

namespace brokersim {

/// From this event on, ties between events and latencies of messages are drawn from another seed.
struct Branch {
    std::uint64_t event = UINT64_MAX;
    std::uint64_t seed = 0;
    /// The first `withdrawn` faults of the plan are cancelled at the branch, if they are random and
    /// have not fired yet.
    std::size_t withdrawn = 0;
};

class RunWatch {
public:
    RunWatch() = default;
    RunWatch(const RunWatch&) = delete;
    RunWatch& operator=(const RunWatch&) = delete;
    virtual ~RunWatch() = default;

    /// Whether the run must end before its next event.
    [[nodiscard]] virtual bool ends_run() const = 0;
    virtual void on_event(std::uint64_t event, Time now, const Work& work) = 0;
    /// The previous event caused the first violation of an invariant in this run.
    virtual void on_first_violation(std::string_view /*rule*/) {}
    /// Called after the last event.
    virtual void on_end() = 0;
};

}  // namespace brokersim
