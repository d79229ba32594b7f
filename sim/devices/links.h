// Links: what cuts and message faults do to the links of the simulated network.
//
// Members of the network are the brokers (0 .. brokers-1) and then the clients. A link is one
// direction between two members. An element is a fault of a plan, by index; it counts as effective
// when it changes the fate of a message.
#pragma once

#include "broker_core/base/random.h"
#include "broker_core/base/time.h"
#include "faults/fault.h"
#include "sim/devices/link_delays.h"

#include <algorithm>
#include <cstdint>
#include <deque>
#include <optional>
#include <utility>
#include <vector>

namespace brokersim {

using broker::Duration;
using broker::Time;

/// A fault on messages that is in force.
struct MessageFault {
    std::uint32_t element = 0;
    FaultKind kind = FaultKind::drop;
    Probability probability;
    Duration by;
    std::uint32_t brokers =
        UINT32_MAX;             // one bit each: the fault strikes what leaves or reaches it
    std::uint64_t chances = 0;  // messages that it could have struck
    std::uint32_t factor = 1;   // slow_link
    std::uint32_t bytes_per_second = 0;  // bandwidth
    std::uint32_t queue_max = 0;         // bandwidth: messages that wait, per link
    std::uint64_t stream = 0;            // names its random stream, whatever its place in a plan

    /// bandwidth: the queue of one link.
    struct Lane {
        std::uint32_t from = 0;
        std::uint32_t to = 0;
        Time free_at;              // when the last message has left
        Time busy_until;           // when it would have left if no message had ever waited
        std::deque<Time> waiting;  // when each leaves
        std::uint32_t newest = 0;  // the number of the last one
    };
    std::vector<Lane> lanes;
    std::vector<std::uint32_t> held;  // clog: slots of datagrams
    std::uint32_t only = 0;           // bits of MessageWord; 0: strikes all messages

    [[nodiscard]] MessageFilter filter() const { return {brokers, only}; }
    [[nodiscard]] bool strikes(std::uint32_t ends, std::uint32_t word) const {
        return filter().matches(ends, word);
    }
};

/// Brokers are few (9 at most), so a set of them is one word.
constexpr std::uint32_t broker_bit(std::uint32_t broker) {
    return 1U << broker;
}

/// What the faults in force make of a link between two brokers.
enum class LinkState : std::uint8_t {
    carries,
    loses,  // now and then: one message in 16 at most
    fails,  // it is cut or holds messages back, loses more, or is too slow
};

/// The latency of a link that is `factor` times slower. Saturates, so that sums cannot overflow.
inline Duration slowed_by(Duration latency, std::int64_t factor) {
    constexpr std::int64_t beyond_any_run = INT64_MAX / 16;
    bool const overflows = factor > 1 && latency.nanoseconds() > beyond_any_run / factor;
    return overflows ? Duration{beyond_any_run} : latency * factor;
}

class Links {
public:
    Links(std::uint32_t brokers, std::uint32_t clients);

    [[nodiscard]] std::uint32_t client_member(std::uint32_t client) const {
        return brokers_ + client;
    }
    /// The number of a link, below count().
    [[nodiscard]] std::size_t number(std::uint32_t from, std::uint32_t to) const {
        return std::size_t{from} * members_ + to;
    }
    [[nodiscard]] std::size_t count() const { return std::size_t{members_} * members_; }

    /// A message is to be sent. Returns how many there were on this link, this one included.
    std::uint32_t count_wanted(std::uint32_t from, std::uint32_t to) {
        return ++wanted_[number(from, to)];
    }
    /// Messages that were to be sent from -> to, cut or not: the chances of a cut.
    [[nodiscard]] std::uint64_t wanted(std::uint32_t from, std::uint32_t to) const {
        return wanted_[number(from, to)];
    }

    /// Cuts from -> to until the same element unblocks it. Cuts add up, and each of them is
    /// credited with the messages that they stop together. only: bits of MessageWord; 0: every
    /// message.
    void block(std::uint32_t from, std::uint32_t to, std::uint32_t element, std::uint32_t only = 0);
    void unblock(std::uint32_t from, std::uint32_t to, std::uint32_t element);
    [[nodiscard]] bool cut(std::uint32_t from, std::uint32_t to) const {
        return !cuts_[number(from, to)].empty();
    }
    /// Whether a cut stops messages about `word`, a bit of MessageWord or 0.
    [[nodiscard]] bool stops(std::uint32_t from, std::uint32_t to, std::uint32_t word) const {
        return cut(from, to) && stops_word(from, to, word);
    }
    /// Credits the cuts that stop such a message.
    void mark_cut(std::uint32_t from, std::uint32_t to, std::uint32_t word);

    void begin(const MessageFault& fault);
    /// Ends the message fault of this element and returns it, if it is in force.
    std::optional<MessageFault> end(std::uint32_t element);
    /// All but delays, in the order in which they began.
    [[nodiscard]] std::vector<MessageFault>& faults() { return faults_; }
    /// How many messages a fault in force could have struck. A message that a cut stopped is none.
    [[nodiscard]] std::uint64_t chances(std::uint32_t element) const;
    /// Ends all cuts and message faults. Messages that a clog held back are lost.
    void lift_all();

    /// Whether slowed() or added_delay() may change a message.
    [[nodiscard]] bool has_delays() const { return has_delays_; }
    /// Whether a clog or a limit of bandwidth is in force.
    [[nodiscard]] bool has_queues() const { return has_queues_; }
    /// How many times longer a message travels. ends: the brokers between which it does, one bit
    /// each.
    std::int64_t slowed(std::uint32_t ends, std::uint32_t word);
    Duration added_delay(std::uint32_t ends, std::uint32_t word);
    /// The most that faults add to the travel of a message, which takes `latency_max` without them.
    [[nodiscard]] Duration delay_of(std::uint32_t from, std::uint32_t to,
                                    Duration latency_max) const;
    /// latency_max: of a message without faults. delay_max: a link that takes longer is too slow.
    /// Duplicates do no harm.
    [[nodiscard]] LinkState state_of(std::uint32_t from, std::uint32_t to, Duration latency_max,
                                     Duration delay_max) const;

    void mark_effective(std::uint32_t element);
    [[nodiscard]] bool has_effective() const { return !effective_.empty(); }
    /// Elements that changed the fate of a message since the last call. A delay changes every
    /// message, and is named only for the first.
    std::vector<std::uint32_t> take_effective();

private:
    struct Cut {
        std::uint32_t element;
        std::uint32_t only;

        [[nodiscard]] bool stops(std::uint32_t word) const {
            return only == 0 || (only & word) != 0;
        }
    };

    [[nodiscard]] bool stops_word(std::uint32_t from, std::uint32_t to, std::uint32_t word) const;
    /// Call after every change of faults_ or delays_.
    void summarise_faults();

    std::uint32_t brokers_;
    std::uint32_t members_;
    std::vector<std::vector<Cut>> cuts_;  // in force, by link
    std::vector<std::uint32_t> wanted_;   // by link
    std::vector<MessageFault> faults_;
    LinkDelays delays_;
    bool has_delays_ = false;
    bool has_queues_ = false;
    std::vector<std::uint32_t> effective_;  // Invariant: no element stands twice.
    std::vector<bool> is_effective_;        // by element: whether effective_ has it
};

}  // namespace brokersim
