// EnumerationWatch: ends the process with a finding if the broker hangs in one of the states.
#pragma once

#include "scenarios/src/format/scenario.h"
#include "sim/command/enumerate_command.h"
#include "sim/process/cpu_limit.h"

#include <cstdint>

namespace brokersim {

/// Only one may exist at a time, and no other CpuLimit.
class EnumerationWatch final : public RunWatch {
public:
    EnumerationWatch(const EnumerateCommand& command, const Scenario& scenario);

    [[nodiscard]] bool ends_run() const override { return false; }
    /// The events of all runs are numbered through, so that no two look like one that lasts.
    void on_event(std::uint64_t /*event*/, Time now, const Work& work) override {
        limit_.on_event(++events_, now, work);
    }
    void on_end() override { limit_.on_end(); }

private:
    CpuLimit limit_;
    std::uint64_t events_ = 0;
};

}  // namespace brokersim
