// TravelTimes: how long messages of the simulated network take.
//
// Each link has its own random stream, and draws one latency per message even if the message is
// lost. So removing a fault from a plan changes the latency of no other message.
#pragma once

#include "broker_core/base/random.h"
#include "scenarios/src/format/value.h"
#include "sim/devices/links.h"
#include "sim/engine/scheduler.h"

#include <cstdint>
#include <span>
#include <vector>

namespace brokersim {

class TravelTimes {
public:
    TravelTimes(std::uint64_t seed, const Distribution& between_brokers,
                const Distribution& to_clients, const Scheduler& scheduler, Links& links);

    /// From now on times are drawn from another seed.
    void reseed(std::uint64_t seed);
    /// Messages between two zones take `across` longer.
    void set_zones(std::span<const Zone> zones, Duration across);
    [[nodiscard]] std::int64_t across_ns(std::uint32_t from, std::uint32_t to) const {
        return streams_[links_.number(from, to)].across_ns;
    }

    /// Draws the nanoseconds that a message takes between two brokers if no fault slows it.
    std::int64_t draw(std::uint32_t from, std::uint32_t to) {
        Link& link = streams_[links_.number(from, to)];
        return between_brokers_.draw(link.random) + link.across_ns;
    }
    /// Draws a latency between two brokers from `random`, instead of from the link's own stream.
    [[nodiscard]] std::int64_t draw(broker::Random& random) const {
        return between_brokers_.draw(random);
    }
    /// The arrival time of a message that is sent now. latency: nanoseconds, without faults. ends:
    /// bit mask of the sender and the receiver. word: a bit of MessageWord, or 0.
    Time arrival(std::int64_t latency, std::uint64_t ends, std::uint32_t word) {
        return scheduler_.now() +
               (links_.has_delays() ? delayed(latency, ends, word) : Duration{latency});
    }
    /// Draws a latency between a client and a broker, and returns the arrival time.
    Time client_arrival(std::uint32_t from, std::uint32_t to, std::uint32_t word = 0);

    /// The highest possible latency between two brokers, without faults.
    [[nodiscard]] Duration largest_between_brokers() const {
        return Duration{between_brokers_.largest() + across_ns_};
    }
    /// The highest possible latency of any message, without faults.
    [[nodiscard]] Duration largest() const;

private:
    struct Link {
        broker::Random random;
        std::int64_t across_ns = 0;  // if it joins two zones
    };

    Duration delayed(std::int64_t latency, std::uint64_t ends, std::uint32_t word);
    Distribution between_brokers_;
    Distribution to_clients_;
    const Scheduler& scheduler_;
    Links& links_;
    std::vector<Link> streams_;  // by link
    std::int64_t across_ns_ = 0;
};

}  // namespace brokersim
