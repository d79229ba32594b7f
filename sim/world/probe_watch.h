// ProbeWatch: counts new hits of the probes that faults or workload steps wait for.
#pragma once

#include "broker_core/base/probes.h"

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

namespace brokersim {

class ProbeWatch {
public:
    /// Selects the probes to watch. names: event names; duplicates and names of other events are
    /// ignored.
    void choose(const std::vector<std::string>& names, std::uint32_t hosts);
    [[nodiscard]] bool empty() const { return watched_.empty(); }

    /// Calls tell(name, times), in a fixed order, for each watched probe that was hit since the
    /// last call. host: 0-based. probes: the counts of this incarnation, which began at 0.
    template <class Tell>
    void look(std::uint32_t host, std::uint32_t incarnation, const broker::Probes& probes,
              Tell tell) {
        for (Watched& watched : watched_) {
            auto& [of, seen] = watched.seen[host];
            seen = of == incarnation ? seen : 0;
            of = incarnation;
            std::uint64_t const count = probes.count(watched.probe);
            std::uint64_t const times = count - std::exchange(seen, count);
            if (times > 0) {
                tell(watched.name, times);
            }
        }
    }

private:
    struct Watched {
        std::string name;
        broker::Probe probe;
        /// By host: its incarnation and the probe's hit count at the last check.
        std::vector<std::pair<std::uint32_t, std::uint64_t>> seen;
    };
    std::vector<Watched> watched_;
};

}  // namespace brokersim
