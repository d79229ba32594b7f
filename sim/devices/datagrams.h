// Datagrams: the messages between brokers on the simulated network.
//
// Every datagram has its own random latency, so datagrams overtake each other even without faults.
// Faults drop, duplicate, delay and hold them back. Each fault draws from its own random stream,
// keyed by link and message number, so removing one fault from a plan leaves all other draws
// unchanged.
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/base/random.h"
#include "sim/devices/links.h"
#include "sim/devices/travel_times.h"
#include "sim/engine/scheduler.h"

#include <cstdint>
#include <optional>
#include <set>
#include <vector>

namespace brokersim {

using broker::Bytes;

/// A duplicate or reorder fault that hit a datagram. The effect shows only when the datagram
/// arrives.
struct DatagramStrike {
    std::uint32_t element = 0;
    LinkEffect kind = LinkEffect::duplicate;
    Time at;  // duplicate: when the copy arrives; reorder: when the datagram would have arrived
};

struct DatagramInFlight {
    std::uint32_t from = 0;         // 0-based broker
    std::uint32_t incarnation = 0;  // of the sender
    std::uint32_t to = 0;
    std::uint32_t word = 0;  // the type of the message, as a bit of MessageWord
    Bytes bytes;
    std::vector<DatagramStrike> strikes;
    std::uint32_t number = 0;    // sequence number on its link, from 1
    bool evicted = false;        // by a full queue or a cut: it never arrives
    bool may_be_copied = false;  // a duplicate fault was active when it was sent
};

class Datagrams {
public:
    Datagrams(std::uint64_t seed, std::uint32_t brokers, Scheduler& scheduler, Links& links,
              TravelTimes& times);

    /// word: the type of the message, as a bit of MessageWord. incarnation: of the sender.
    void send(std::uint32_t from, std::uint32_t to, Bytes&& bytes, std::uint32_t word = 0,
              std::uint32_t incarnation = 0);
    /// Removes the datagram from the network when its arrival event fires.
    DatagramInFlight take(std::uint32_t slot);
    /// Call when a node has received the datagram. Only then can a duplicate or reorder fault count
    /// as effective.
    void delivered(const DatagramInFlight& datagram);
    /// The datagrams in flight. Entries without bytes are free slots.
    [[nodiscard]] const std::vector<DatagramInFlight>& in_flight() const {
        return in_flight_.slots();
    }
    /// It will not arrive.
    void lose(std::uint32_t slot) { in_flight_.at(slot).evicted = true; }
    /// Counts a datagram that is lost because its receiver is down.
    void count_lost() { ++lost_; }
    /// The number of datagrams that never reached a node, excluding drops from full queues.
    [[nodiscard]] std::uint64_t lost() const { return lost_; }
    /// Loses the datagrams in flight that the fault `element` has just cut off.
    void destroy(std::uint32_t from, std::uint32_t to, std::uint32_t element, std::uint32_t only);
    /// A clog ended: the datagrams that it held back continue, unless another clog holds them.
    void release(const MessageFault& clog);

    /// Limits the datagrams in flight on a link; above the limit a random one is lost. 0: no
    /// limit.
    void limit_queues(std::uint32_t most);
    void lift_limit() { queue_max_ = 0; }
    [[nodiscard]] bool limits_queues() const { return queue_max_ > 0; }

private:
    /// Call when a clog fault ends. Sends on the datagrams that it held back, unless another clog
    /// holds them.
    [[nodiscard]] broker::Random draws_of(const MessageFault& fault, std::uint32_t from,
                                          std::uint32_t to, std::uint32_t number) const;
    /// Schedules the arrival of a datagram, after queue limits, bandwidth limits and clogs.
    void dispatch(Time at, DatagramInFlight&& datagram);
    /// The arrival time after bandwidth limits; empty if a clog holds the datagram.
    [[gnu::noinline]] std::optional<Time> pass_queues(Time at, std::uint32_t slot);
    /// Returns whether a clog holds the datagram. Marks all matching clogs as effective.
    bool hold_in_clog(std::uint32_t slot);
    /// The datagram enters a link with a limit; if the link is full, one datagram is lost.
    [[gnu::noinline]] void enqueue(std::uint32_t slot);
    /// The time at which the datagram has passed a bandwidth-limited link. Marks it as evicted if
    /// the queue is full (tail drop).
    Time leave(MessageFault& fault, DatagramInFlight& datagram);
    /// Each duplicate fault that struck the original sends one copy.
    void send_copies(const DatagramInFlight& original);

    struct Order {
        Time sent;                 // when the last datagram was sent
        std::uint32_t newest = 0;  // the highest datagram number that has arrived
        Time newest_at;            // when that datagram arrived
    };
    /// A duplicated datagram of which only one copy has arrived so far.
    struct FirstCopy {
        std::uint32_t element;
        std::size_t link;
        std::uint32_t number;

        friend auto operator<=>(const FirstCopy&, const FirstCopy&) = default;
    };

    std::uint64_t seed_;
    broker::Random::Purpose fault_draws_;  // the random stream of message faults
    std::uint32_t brokers_;
    Scheduler& scheduler_;
    Links& links_;
    TravelTimes& times_;
    Pool<DatagramInFlight> in_flight_;
    std::uint32_t queue_max_ = 0;
    std::vector<std::vector<std::uint32_t>> queues_;  // slots per link; empty without a queue limit
    std::vector<Order> orders_;                       // by link
    std::set<FirstCopy> first_copies_;                // an entry stays if the other copy is lost
    std::uint64_t lost_ = 0;
};

}  // namespace brokersim
