// Compares the counts of all probes with those of the host's last step.
#include "sim/world/rare_probes.h"

#include <utility>

namespace brokersim {

bool RareProbes::look(std::uint32_t host, std::uint32_t incarnation, const broker::Probes& probes,
                      broker::Time now) {
    Seen& seen = seen_[host];
    if (seen.incarnation != incarnation) {
        seen = {.incarnation = incarnation};
    }
    bool is_rare = false;
    for (std::size_t i = 0; i < broker::probe_count; ++i) {
        std::uint64_t const count = probes.count(static_cast<broker::Probe>(i));
        if (count != seen.counts[i]) [[unlikely]] {
            seen.counts[i] = count;
            is_rare = std::exchange(rare_from_[i], now + quiet_time) <= now || is_rare;
        }
    }
    return is_rare;
}

}  // namespace brokersim
