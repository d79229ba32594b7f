// Links: the network partitions (cuts) and message faults that are active on the simulated network.
//
// Members of the network are the brokers (0 .. brokers-1), followed by the clients. A link is one
// direction between two members. An element is the index of a fault in the plan; the fault counts
// as effective once it changes what happens to a message.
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

enum class LinkEffect : std::uint8_t {
    drop,
    duplicate,
    reorder,
    delay,
    clog,
    slow_link,
    bandwidth,
    refuse,
};

/// A fault on messages that is in force.
struct MessageFault {
    std::uint32_t element = 0;
    LinkEffect kind = LinkEffect::drop;
    Probability probability;
    Duration by;
    std::uint64_t brokers = UINT64_MAX;  // as in MessageFilter
    std::uint64_t chances = 0;           // messages that it could have struck
    std::uint32_t factor = 1;            // slow_link
    std::uint32_t bytes_per_second = 0;  // bandwidth
    std::uint32_t queue_max = 0;         // bandwidth: the queue length per link, in messages
    std::uint64_t stream = 0;            // key of its random stream; independent of its plan index

    /// For a bandwidth fault: the queue of one link.
    struct Lane {
        std::uint32_t from = 0;
        std::uint32_t to = 0;
        Time free_at;              // when the last queued message has been transmitted
        Time busy_until;           // the same time if no message had been queued
        std::deque<Time> waiting;  // the departure time of each queued message
        std::uint32_t newest = 0;  // the datagram number of the last queued message
    };
    std::vector<Lane> lanes;
    std::vector<std::uint32_t> held;    // clog: slots of the datagrams that it holds back
    std::uint32_t only = 0;             // bits of MessageWord; 0: strikes all messages
    std::uint64_t others = UINT64_MAX;  // as in MessageFilter

    [[nodiscard]] MessageFilter filter() const { return {brokers, only, others}; }
    [[nodiscard]] bool strikes(std::uint64_t ends, std::uint32_t word) const {
        return filter().matches(ends, word);
    }
};

/// A cluster has at most 9 brokers, so a set of brokers fits into a bit mask.
constexpr std::uint32_t broker_bit(std::uint32_t broker) {
    return 1U << broker;
}

/// The same for any member of the network. Beyond the 64th, clients share a bit.
constexpr std::uint64_t member_bit(std::uint32_t member) {
    return std::uint64_t{1} << std::min(member, 63U);
}

/// The health of a link between two brokers under the active faults.
enum class LinkState : std::uint8_t {
    carries,
    loses,  // drops at most one message in 16
    fails,  // is cut, clogged or throttled, drops more messages, or is too slow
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
    /// The index of the link from -> to; less than count().
    [[nodiscard]] std::size_t number(std::uint32_t from, std::uint32_t to) const {
        return std::size_t{from} * members_ + to;
    }
    [[nodiscard]] std::size_t count() const { return std::size_t{members_} * members_; }

    /// Counts an attempt to send on this link. Returns the count, including this attempt.
    std::uint32_t count_wanted(std::uint32_t from, std::uint32_t to) {
        return ++wanted_[number(from, to)];
    }
    /// The number of attempts to send from -> to, including those that a cut stopped.
    [[nodiscard]] std::uint64_t wanted(std::uint32_t from, std::uint32_t to) const {
        return wanted_[number(from, to)];
    }

    /// Cuts the link from -> to until the same fault unblocks it. Cuts may overlap, and a stopped
    /// message makes each of them effective. only: the message types to stop, as bits of
    /// MessageWord; 0: all.
    void block(std::uint32_t from, std::uint32_t to, std::uint32_t element, std::uint32_t only = 0);
    void unblock(std::uint32_t from, std::uint32_t to, std::uint32_t element);
    [[nodiscard]] bool cut(std::uint32_t from, std::uint32_t to) const {
        return !cuts_[number(from, to)].empty();
    }
    /// Whether a cut stops messages of the type `word`, which is a bit of MessageWord or 0.
    [[nodiscard]] bool stops(std::uint32_t from, std::uint32_t to, std::uint32_t word) const {
        return cut(from, to) && stops_word(from, to, word);
    }
    /// Marks as effective every cut that stops a message of type `word` on the link from -> to.
    void mark_cut(std::uint32_t from, std::uint32_t to, std::uint32_t word);

    void begin(const MessageFault& fault);
    /// Ends the message fault of this element and returns it, if it is in force.
    std::optional<MessageFault> end(std::uint32_t element);
    /// The active message faults other than delays, in the order in which they began.
    [[nodiscard]] std::vector<MessageFault>& faults() { return faults_; }
    /// How many messages an active fault could have struck, excluding those that a cut stopped.
    [[nodiscard]] std::uint64_t chances(std::uint32_t element) const;
    /// Ends all cuts and message faults. Messages that a clog held back are lost.
    void lift_all();

    /// Whether slowed() or added_delay() may change a message.
    [[nodiscard]] bool has_delays() const { return has_delays_; }
    /// Whether a clog or a limit of bandwidth is in force.
    [[nodiscard]] bool has_queues() const { return has_queues_; }
    /// The factor by which slow_link faults multiply the latency of a message. ends: bit mask of
    /// the sending and receiving brokers.
    std::int64_t slowed(std::uint64_t ends, std::uint32_t word);
    Duration added_delay(std::uint64_t ends, std::uint32_t word);
    /// An upper bound on the delay that faults add to a message whose normal latency is
    /// `latency_max`.
    [[nodiscard]] Duration delay_of(std::uint32_t from, std::uint32_t to,
                                    Duration latency_max) const;
    /// Classifies a link; duplication does not count against it. latency_max: the highest latency
    /// without faults. delay_max: a link with a higher total latency counts as failed.
    [[nodiscard]] LinkState state_of(std::uint32_t from, std::uint32_t to, Duration latency_max,
                                     Duration delay_max) const;

    void mark_effective(std::uint32_t element);
    [[nodiscard]] bool has_effective() const { return !effective_.empty(); }
    /// Returns the faults that affected a message since the last call. A delay is reported only for
    /// its first message.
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
    /// Updates has_delays_ and has_queues_. Call after every change of faults_ or delays_.
    void summarise_faults();

    std::uint32_t brokers_;
    std::uint32_t members_;
    std::vector<std::vector<Cut>> cuts_;  // in force, by link
    std::vector<std::uint32_t> wanted_;   // by link
    std::vector<MessageFault> faults_;
    LinkDelays delays_;
    bool has_delays_ = false;
    bool has_queues_ = false;
    std::vector<std::uint32_t> effective_;  // Invariant: no duplicates.
    std::vector<bool> is_effective_;        // by element: whether it is in effective_
};

}  // namespace brokersim
