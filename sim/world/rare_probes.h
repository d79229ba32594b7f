// RareProbes: detects the event "rare_probe", which is the hit of a probe that no broker has hit
// for a while. A fault that waits for it strikes while a broker does something unusual, such as
// installing a snapshot, without the scenario naming that work.
#pragma once

#include "broker_core/base/probes.h"
#include "broker_core/base/time.h"

#include <array>
#include <cstdint>
#include <vector>

namespace brokersim {

class RareProbes {
public:
    static constexpr broker::Duration quiet_time{500'000'000};

    explicit RareProbes(std::uint32_t hosts) : seen_(hosts) {}

    /// Returns whether the host (0-based) has hit a rare probe since the last call. probes: the
    /// counts of this incarnation, which began at 0.
    [[nodiscard]] bool look(std::uint32_t host, std::uint32_t incarnation,
                            const broker::Probes& probes, broker::Time now);

private:
    struct Seen {
        std::uint32_t incarnation = 0;
        std::array<std::uint64_t, broker::probe_count> counts{};
    };

    std::vector<Seen> seen_;  // by host
    std::array<broker::Time, broker::probe_count> rare_from_{};
};

}  // namespace brokersim
