// TravelTimes: draws message latencies, and adds the delays that faults cause.
#include "sim/devices/travel_times.h"

#include <algorithm>
#include <ranges>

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
    broker::Random::Purpose const purpose{seed, "network.latency"};
    streams_.resize(links_.count(), {broker::Random{purpose, 0}});
    for (std::uint64_t link = 0; link < links_.count(); ++link) {
        streams_[link].random = broker::Random{purpose, link};
    }
}

void TravelTimes::set_zones(std::span<const Zone> zones, Duration across) {
    across_ns_ = zones.size() > 1 ? across.nanoseconds() : 0;
    for (const Zone& zone : zones) {
        for (const Zone& other : zones) {
            for (auto const [from, to] :
                 std::views::cartesian_product(zone.members, other.members)) {
                streams_[links_.number(from, to)].across_ns = &zone == &other ? 0 : across_ns_;
            }
        }
    }
}

Duration TravelTimes::delayed(std::int64_t latency, std::uint64_t ends, std::uint32_t word) {
    std::int64_t const factor = latency > 0 ? links_.slowed(ends, word) : 1;
    return slowed_by(Duration{latency}, factor) + links_.added_delay(ends, word);
}

Time TravelTimes::client_arrival(std::uint32_t from, std::uint32_t to, std::uint32_t word) {
    Link& link = streams_[links_.number(from, to)];
    return arrival(to_clients_.draw(link.random) + link.across_ns,
                   member_bit(from) | member_bit(to), word);
}

Duration TravelTimes::largest() const {
    return Duration{std::max(between_brokers_.largest(), to_clients_.largest()) + across_ns_};
}

}  // namespace brokersim
