// TravelTimes: how long messages of the simulated network take.
//
// Each link draws from its own stream, one time per message, whatever becomes of it: a fault that
// is left out of a plan changes the time of no other message.
#pragma once

#include "broker_core/base/random.h"
#include "scenarios/src/format/value.h"
#include "sim/devices/links.h"
#include "sim/engine/scheduler.h"

#include <cstdint>
#include <vector>

namespace brokersim {

class TravelTimes {
public:
    TravelTimes(std::uint64_t seed, const Distribution& between_brokers,
                const Distribution& to_clients, const Scheduler& scheduler, Links& links);

    /// From now on times are drawn from another seed.
    void take_other_seed(std::uint64_t seed);

    /// Draws the nanoseconds that a message takes between two brokers if no fault slows it.
    std::int64_t draw(std::uint32_t from, std::uint32_t to) {
        return between_brokers_.draw(streams_[links_.number(from, to)]);
    }
    /// The same from the stream of a fault.
    [[nodiscard]] std::int64_t draw(broker::Random& random) const {
        return between_brokers_.draw(random);
    }
    /// When a message arrives that leaves now. latency: nanoseconds, without faults. ends: the
    /// brokers between which it travels, one bit each. word: a bit of MessageWord, or 0.
    Time arrival(std::int64_t latency, std::uint32_t ends, std::uint32_t word) {
        return scheduler_.now() +
               (links_.has_delays() ? delayed(latency, ends, word) : Duration{latency});
    }
    /// The same of a message between a client and a broker, whose latency is drawn.
    Time client_arrival(std::uint32_t from, std::uint32_t to, std::uint32_t word = 0);

    /// Between two brokers, without faults.
    [[nodiscard]] Duration largest_between_brokers() const {
        return Duration{between_brokers_.largest()};
    }
    /// Of any message, without faults.
    [[nodiscard]] Duration largest() const;

private:
    Duration delayed(std::int64_t latency, std::uint32_t ends, std::uint32_t word);
    Distribution between_brokers_;
    Distribution to_clients_;
    const Scheduler& scheduler_;
    Links& links_;
    std::vector<broker::Random> streams_;  // by link
};

}  // namespace brokersim
