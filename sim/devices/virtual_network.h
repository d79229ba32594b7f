// VirtualNetwork: owns the parts of the simulated network, and the operations that span them.
//
//   Links        cuts and message faults in force, and which of them took effect
//   TravelTimes  how long messages take
//   Datagrams    between brokers: unordered, lost, duplicated
//   Connections  between clients and brokers: ordered, until they break
#pragma once

#include "scenarios/src/format/value.h"
#include "sim/devices/connections.h"
#include "sim/devices/datagrams.h"
#include "sim/devices/links.h"
#include "sim/devices/travel_times.h"
#include "sim/engine/scheduler.h"

#include <cstdint>
#include <optional>

namespace brokersim {

class VirtualNetwork {
public:
    VirtualNetwork(std::uint64_t seed, std::uint32_t brokers, std::uint32_t clients,
                   const Distribution& latency, const Distribution& client_latency,
                   Scheduler& scheduler)
        : links_{brokers, clients},
          times_{seed, latency, client_latency, scheduler, links_},
          datagrams_{seed, brokers, scheduler, links_, times_},
          connections_{scheduler, links_, times_} {}
    VirtualNetwork(const VirtualNetwork&) = delete;
    VirtualNetwork& operator=(const VirtualNetwork&) = delete;

    [[nodiscard]] Links& links() { return links_; }
    [[nodiscard]] const Links& links() const { return links_; }
    [[nodiscard]] Datagrams& datagrams() { return datagrams_; }
    [[nodiscard]] const Datagrams& datagrams() const { return datagrams_; }
    [[nodiscard]] Connections& connections() { return connections_; }
    [[nodiscard]] const Connections& connections() const { return connections_; }

    void set_zones(std::span<const Zone> zones, Duration across) {
        times_.set_zones(zones, across);
    }
    /// From now on the times that messages take are drawn from another seed.
    void reseed_latencies(std::uint64_t seed) { times_.reseed(seed); }
    /// The highest possible latency of any message, without faults.
    [[nodiscard]] Duration largest_latency() const { return times_.largest(); }

    /// Ends the message fault of this element, if it is active, and releases the datagrams that it
    /// held back.
    void end(std::uint32_t element) {
        if (std::optional<MessageFault> const fault = links_.end(element)) {
            datagrams_.release(*fault);
        }
    }
    /// Ends all cuts, message faults and limits.
    void lift_all() {
        links_.lift_all();
        datagrams_.lift_limit();
    }
    /// See Links::delay_of().
    [[nodiscard]] Duration delay_of(std::uint32_t from, std::uint32_t to) const {
        return links_.delay_of(from, to, times_.largest_between_brokers());
    }
    /// See Links::state_of(). With a queue limit, a healthy link counts as lossy.
    [[nodiscard]] LinkState state_of(std::uint32_t from, std::uint32_t to,
                                     Duration delay_max) const {
        LinkState const state =
            links_.state_of(from, to, times_.largest_between_brokers(), delay_max);
        return state == LinkState::carries && datagrams_.limits_queues() ? LinkState::loses : state;
    }

private:
    Links links_;
    TravelTimes times_;
    Datagrams datagrams_;
    Connections connections_;
};

}  // namespace brokersim
