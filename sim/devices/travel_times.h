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
#include <vector>

namespace brokersim {

class TravelTimes {
public:
    TravelTimes(std::uint64_t seed, const Distribution& between_brokers,
                const Distribution& to_clients, const Scheduler& scheduler, Links& links);

    /// From now on times are drawn from another seed.
    void reseed(std::uint64_t seed);

    /// Draws the nanoseconds that a message takes between two brokers if no fault slows it.
    std::int64_t draw(std::uint32_t from, std::uint32_t to) {
        return between_brokers_.draw(streams_[links_.number(from, to)]);
    }
    /// Draws a latency between two brokers from `random`, instead of from the link's own stream.
    [[nodiscard]] std::int64_t draw(broker::Random& random) const {
        return between_brokers_.draw(random);
    }
    /// The arrival time of a message that is sent now. latency: nanoseconds, without faults. ends:
    /// bit mask of the sending and receiving brokers. word: a bit of MessageWord, or 0.
    Time arrival(std::int64_t latency, std::uint32_t ends, std::uint32_t word) {
        return scheduler_.now() +
               (links_.has_delays() ? delayed(latency, ends, word) : Duration{latency});
    }
    /// Draws a latency between a client and a broker, and returns the arrival time.
    Time client_arrival(std::uint32_t from, std::uint32_t to, std::uint32_t word = 0);

    /// The highest possible latency between two brokers, without faults.
    [[nodiscard]] Duration largest_between_brokers() const {
        return Duration{between_brokers_.largest()};
    }
    /// The highest possible latency of any message, without faults.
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
