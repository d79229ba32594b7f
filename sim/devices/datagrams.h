// Datagrams: what brokers of the simulated network send to each other.
//
// Every datagram takes its own drawn time, so datagrams overtake each other by nature; faults lose,
// duplicate, delay and hold them back. A fault draws from a stream of its own, by link and number
// of the message, so removing one fault from a plan leaves the draws of all others as they were.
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

/// A duplicate or reorder fault that struck a datagram. Its effect shows only on arrival.
struct DatagramStrike {
    std::uint32_t element = 0;
    FaultKind kind = FaultKind::duplicate;
    Time at;  // duplicate: when the copy arrives; reorder: when the datagram would have arrived
};

struct DatagramInFlight {
    std::uint32_t from = 0;  // 0-based broker
    std::uint32_t to = 0;
    std::uint32_t word = 0;  // the subject of the message: a bit of MessageWord
    Bytes bytes;
    std::vector<DatagramStrike> strikes;
    std::uint32_t number = 0;    // on its link, from 1
    bool evicted = false;        // from a full queue: it never arrives
    bool may_be_copied = false;  // a duplicate fault was active when it left
};

class Datagrams {
public:
    Datagrams(std::uint64_t seed, std::uint32_t brokers, Scheduler& scheduler, Links& links,
              TravelTimes& times);

    /// word: the subject of the message, a bit of MessageWord.
    void send(std::uint32_t from, std::uint32_t to, Bytes&& bytes, std::uint32_t word = 0);
    /// The scheduler says that it arrives.
    DatagramInFlight take(std::uint32_t slot);
    /// A node received it: only now is it certain that a duplicate came twice, or that it was
    /// overtaken.
    void delivered(const DatagramInFlight& datagram);
    /// Those that no node has taken yet, and others without bytes.
    [[nodiscard]] const std::vector<DatagramInFlight>& in_flight() const {
        return in_flight_.slots();
    }
    /// The broker that it was sent to does not run.
    void count_lost() { ++lost_; }
    /// Datagrams that never reached a node, other than from a full queue.
    [[nodiscard]] std::uint64_t lost() const { return lost_; }
    /// A clog ended: the datagrams that it held back continue, unless another clog holds them.
    void release(const MessageFault& clog);

    /// Limits the datagrams in flight on a link; above the limit a random one is lost. 0: no
    /// limit.
    void limit_queues(std::uint32_t most);
    void lift_limit() { queue_max_ = 0; }
    [[nodiscard]] bool limits_queues() const { return queue_max_ > 0; }

private:
    /// What a fault draws about one message of a link.
    [[nodiscard]] broker::Random draws_of(const MessageFault& fault, std::uint32_t from,
                                          std::uint32_t to, std::uint32_t number) const;
    /// Sends a datagram: at once, behind others, or into the queue of a clog.
    void dispatch(Time at, DatagramInFlight&& datagram);
    /// When the datagram arrives after limits of bandwidth; nothing: a clog holds it.
    [[gnu::noinline]] std::optional<Time> pass_queues(Time at, std::uint32_t slot);
    /// Returns whether a clog holds the datagram. All clogs that strike it are credited.
    bool hold_in_clog(std::uint32_t slot);
    /// The datagram enters a link with a limit; if the link is full, one datagram is lost.
    [[gnu::noinline]] void enqueue(std::uint32_t slot);
    /// When it has left a link of limited bandwidth. A full queue evicts it (tail drop).
    Time leave(MessageFault& fault, DatagramInFlight& datagram);
    /// Each duplicate fault that struck the original sends one copy.
    void send_copies(const DatagramInFlight& original);

    struct Order {
        Time sent;                 // of the last datagram
        std::uint32_t newest = 0;  // of those that arrived, the one that was sent last
        Time newest_at;            // when it did
    };
    /// One of two duplicates that arrived.
    struct Half {
        std::uint32_t element;
        std::size_t link;
        std::uint32_t number;

        friend auto operator<=>(const Half&, const Half&) = default;
    };

    std::uint64_t seed_;
    broker::Random::Purpose fault_draws_;  // of message faults
    std::uint32_t brokers_;
    Scheduler& scheduler_;
    Links& links_;
    TravelTimes& times_;
    Pool<DatagramInFlight> in_flight_;
    std::uint32_t queue_max_ = 0;
    std::vector<std::vector<std::uint32_t>> queues_;  // if there was a limit: slots, by two brokers
    std::vector<Order> orders_;                       // by link
    std::set<Half> halves_;                           // those whose twin is lost stay
    std::uint64_t lost_ = 0;
};

}  // namespace brokersim
