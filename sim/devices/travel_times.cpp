// TravelTimes: draws message latencies, and adds the delays that faults cause.
#include "sim/devices/travel_times.h"

#include <algorithm>

namespace brokersim {

TravelTimes::TravelTimes(std::uint64_t seed, const Distribution& between_brokers,
                         const Distribution& to_clients, const Scheduler& scheduler, Links& links)
    : between_brokers_{between_brokers},
      to_clients_{to_clients},
      scheduler_{scheduler},
      links_{links} {
    reseed(seed);
}

void TravelTimes::reseed(std::uint64_t seed) {
    streams_.clear();
    streams_.reserve(links_.count());
    for (std::uint64_t link = 0; link < links_.count(); ++link) {
        streams_.emplace_back(seed, "network.latency", link);
    }
}

Duration TravelTimes::delayed(std::int64_t latency, std::uint32_t ends, std::uint32_t word) {
    std::int64_t const factor = latency > 0 ? links_.slowed(ends, word) : 1;
    return slowed_by(Duration{latency}, factor) + links_.added_delay(ends, word);
}

Time TravelTimes::client_arrival(std::uint32_t from, std::uint32_t to, std::uint32_t word) {
    std::int64_t const latency = to_clients_.draw(streams_[links_.number(from, to)]);
    std::uint32_t const broker = std::min(from, to);  // clients are numbered after brokers
    return arrival(latency, broker_bit(broker), word);
}

Duration TravelTimes::largest() const {
    return Duration{std::max(between_brokers_.largest(), to_clients_.largest())};
}

}  // namespace brokersim
