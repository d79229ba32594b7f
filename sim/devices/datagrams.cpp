// Datagrams between brokers: loss, duplication, reordering, bandwidth limits and full queues.
#include "sim/devices/datagrams.h"

#include "broker_core/base/hash.h"

#include <algorithm>
#include <utility>

namespace brokersim {

Datagrams::Datagrams(std::uint64_t seed, std::uint32_t brokers, Scheduler& scheduler, Links& links,
                     TravelTimes& times)
    : seed_{seed},
      fault_draws_{seed, "network.fault"},
      brokers_{brokers},
      scheduler_{scheduler},
      links_{links},
      times_{times},
      orders_(links.count()) {}

broker::Random Datagrams::draws_of(const MessageFault& fault, std::uint32_t from, std::uint32_t to,
                                   std::uint32_t number) const {
    std::uint64_t const link = broker::fold64(fault.stream, links_.number(from, to));
    return broker::Random{fault_draws_, broker::fold64(link, number)};
}

Time Datagrams::leave(MessageFault& fault, DatagramInFlight& datagram) {
    Time const now = scheduler_.now();
    auto lane = std::find_if(fault.lanes.begin(), fault.lanes.end(), [&](const auto& one) {
        return one.from == datagram.from && one.to == datagram.to;
    });
    if (lane == fault.lanes.end()) {
        fault.lanes.push_back(MessageFault::Lane{datagram.from, datagram.to, now, now, {}});
        lane = std::prev(fault.lanes.end());
    }
    constexpr std::int64_t second = 1'000'000'000;
    Duration const takes{static_cast<std::int64_t>(datagram.bytes.size()) * second /
                         fault.bytes_per_second};
    bool const would_wait = now < std::exchange(lane->busy_until, now + takes);
    fault.chances += would_wait ? 1U : 0U;
    while (!lane->waiting.empty() && lane->waiting.front() <= now) {
        lane->waiting.pop_front();
    }
    // This bandwidth fault also counts as effective if it would have delayed a datagram that a
    // stricter bandwidth limit has already dropped.
    if (lane->free_at > now || (would_wait && datagram.evicted)) {
        links_.mark_effective(fault.element);
    }
    if (datagram.evicted) {
        return now;  // another bandwidth limit has dropped the datagram
    }
    if (lane->waiting.size() >= fault.queue_max) {
        for (const DatagramStrike& strike : datagram.strikes) {
            if (strike.kind == LinkEffect::duplicate && lane->newest == datagram.number) {
                links_.mark_effective(strike.element);  // the duplicate has filled the queue
            }
        }
        datagram.evicted = true;
        return now;
    }
    lane->free_at = std::max(lane->free_at, now) + takes;
    lane->newest = datagram.number;
    lane->waiting.push_back(lane->free_at);
    return lane->free_at;
}

bool Datagrams::hold_in_clog(std::uint32_t slot) {
    const DatagramInFlight& datagram = in_flight_.at(slot);
    std::uint32_t const ends = broker_bit(datagram.from) | broker_bit(datagram.to);
    bool is_held = false;
    for (MessageFault& fault : links_.faults()) {
        if (fault.kind == LinkEffect::clog && fault.strikes(ends, datagram.word)) {
            ++fault.chances;
            links_.mark_effective(fault.element);
            if (!std::exchange(is_held, true)) {
                fault.held.push_back(slot);
            }
        }
    }
    return is_held;
}

std::optional<Time> Datagrams::pass_queues(Time at, std::uint32_t slot) {
    DatagramInFlight& datagram = in_flight_.at(slot);
    std::uint32_t const ends = broker_bit(datagram.from) | broker_bit(datagram.to);
    for (MessageFault& fault : links_.faults()) {
        if (fault.kind == LinkEffect::bandwidth && fault.strikes(ends, datagram.word)) {
            at = at + (leave(fault, datagram) - scheduler_.now());
        }
    }
    return hold_in_clog(slot) ? std::nullopt : std::optional{at};
}

void Datagrams::dispatch(Time at, DatagramInFlight&& datagram) {
    std::uint32_t const to = datagram.to;
    std::uint32_t const slot = in_flight_.put(std::move(datagram));
    if (limits_queues()) {
        enqueue(slot);
    }
    if (std::optional<Time> const arrival = links_.has_queues() ? pass_queues(at, slot) : at) {
        scheduler_.push(*arrival, Work{WorkKind::datagram, to, 0, slot});
    }
}

[[gnu::flatten]] void Datagrams::send(std::uint32_t from, std::uint32_t to, Bytes&& bytes,
                                      std::uint32_t word, std::uint32_t incarnation) {
    std::uint32_t const number = links_.count_wanted(from, to);
    std::int64_t const latency = times_.draw(from, to);
    Time const sent_before = std::exchange(orders_[links_.number(from, to)].sent, scheduler_.now());
    if (links_.stops(from, to, word)) {
        links_.mark_cut(from, to, word);
        ++lost_;
        return;
    }
    std::uint32_t const ends = broker_bit(from) | broker_bit(to);
    Time const in_time = times_.arrival(latency, ends, word);
    Time at = in_time;
    DatagramInFlight datagram{.from = from,
                              .incarnation = incarnation,
                              .to = to,
                              .word = word,
                              .bytes = std::move(bytes),
                              .number = number};
    for (MessageFault& fault : links_.faults()) {
        if (!fault.strikes(ends, word)) {
            continue;
        }
        bool const drawn = fault.kind == LinkEffect::drop || fault.kind == LinkEffect::duplicate ||
                           fault.kind == LinkEffect::reorder;
        if (!drawn) {
            continue;  // other faults count the datagrams they could affect elsewhere
        }
        datagram.may_be_copied = datagram.may_be_copied || fault.kind == LinkEffect::duplicate;
        // A reorder fault counts a chance to take effect only if datagrams follow each other
        // closely enough to overtake. A duplicate fault counts its chances on delivery.
        bool const soon = scheduler_.now() - sent_before < fault.by;
        bool const counts =
            fault.kind == LinkEffect::reorder ? soon : fault.kind == LinkEffect::drop;
        fault.chances += counts ? 1U : 0U;
        broker::Random random = draws_of(fault, from, to, datagram.number);
        if (!random.chance(fault.probability)) {
            continue;
        }
        if (fault.kind == LinkEffect::drop) {
            links_.mark_effective(fault.element);
            ++lost_;
            return;
        }
        if (fault.kind == LinkEffect::duplicate) {
            datagram.strikes.push_back(
                {fault.element, fault.kind,
                 times_.arrival(times_.draw(random) + times_.across_ns(from, to), ends, word)});
            continue;
        }
        datagram.strikes.push_back({fault.element, fault.kind, in_time});
        at = at + Duration{random.exponential(fault.by.nanoseconds(), fault.by.nanoseconds() * 10)};
    }
    if (!datagram.strikes.empty()) {
        send_copies(datagram);
    }
    dispatch(at, std::move(datagram));
}

void Datagrams::send_copies(const DatagramInFlight& original) {
    for (const DatagramStrike& strike : original.strikes) {
        if (strike.kind == LinkEffect::duplicate) {
            DatagramInFlight copy = original;
            copy.strikes = {strike};
            dispatch(strike.at, std::move(copy));
        }
    }
}

void Datagrams::delivered(const DatagramInFlight& datagram) {
    std::size_t const link = links_.number(datagram.from, datagram.to);
    std::uint32_t const ends = broker_bit(datagram.from) | broker_bit(datagram.to);
    for (MessageFault& fault : links_.faults()) {
        bool const copies = datagram.may_be_copied && fault.kind == LinkEffect::duplicate &&
                            fault.strikes(ends, datagram.word);
        fault.chances += copies ? 1U : 0U;
    }
    Order& order = orders_[link];
    for (const DatagramStrike& strike : datagram.strikes) {
        if (strike.kind == LinkEffect::reorder) {
            if (datagram.number < order.newest && order.newest_at >= strike.at) {
                links_.mark_effective(strike.element);
            }
        } else if (FirstCopy const first{strike.element, link, datagram.number};
                   first_copies_.erase(first) > 0) {
            links_.mark_effective(strike.element);
        } else {
            first_copies_.insert(first);
        }
    }
    if (datagram.number > order.newest) {
        order.newest = datagram.number;
        order.newest_at = scheduler_.now();
    }
}

void Datagrams::limit_queues(std::uint32_t most) {
    queue_max_ = most;
    queues_.resize(std::size_t{brokers_} * brokers_);
}

void Datagrams::enqueue(std::uint32_t slot) {
    const DatagramInFlight& datagram = in_flight_.at(slot);
    std::vector<std::uint32_t>& queue = queues_[datagram.from * brokers_ + datagram.to];
    queue.push_back(slot);
    if (queue.size() > queue_max_) {
        // A short queue drops late and duplicated datagrams before they can have their usual
        // effect. So reorder and duplicate faults count as effective if they helped to overflow the
        // queue.
        for (std::uint32_t const waiting : queue) {
            const DatagramInFlight& other = in_flight_.at(waiting);
            bool const is_twin = waiting != slot && other.number == datagram.number;
            for (const DatagramStrike& strike : other.strikes) {
                if (strike.kind == LinkEffect::reorder ? strike.at < scheduler_.now() : is_twin) {
                    links_.mark_effective(strike.element);
                }
            }
        }
        std::uint64_t const link = links_.number(datagram.from, datagram.to);
        broker::Random random{seed_, "network.queues", broker::fold64(link, datagram.number)};
        std::uint64_t const victim = random.below(queue.size());
        in_flight_.at(queue[victim]).evicted = true;
        queue.erase(queue.begin() + static_cast<std::ptrdiff_t>(victim));
    }
}

DatagramInFlight Datagrams::take(std::uint32_t slot) {
    DatagramInFlight datagram = in_flight_.take(slot);
    if (!queues_.empty()) {
        std::erase(queues_[datagram.from * brokers_ + datagram.to], slot);
    }
    return datagram;
}

void Datagrams::destroy(std::uint32_t from, std::uint32_t to, std::uint32_t element,
                        std::uint32_t only) {
    for (std::uint32_t slot = 0; slot < in_flight().size(); ++slot) {
        const DatagramInFlight& datagram = in_flight()[slot];
        if (!datagram.bytes.empty() && !datagram.evicted && datagram.from == from &&
            datagram.to == to && (only == 0 || (only & datagram.word) != 0)) {
            in_flight_.at(slot).evicted = true;
            links_.mark_effective(element);
        }
    }
}

void Datagrams::release(const MessageFault& clog) {
    broker::Random random{seed_, "network.release", clog.stream};
    // The datagrams arrive either in their original order, or each with its own latency.
    bool const in_order = random.below(2) == 0;
    std::int64_t latency = times_.draw(random);
    for (std::uint32_t const slot : clog.held) {
        const DatagramInFlight& datagram = in_flight_.at(slot);
        std::uint32_t const ends = broker_bit(datagram.to) | broker_bit(datagram.from);
        if (!hold_in_clog(slot)) {
            scheduler_.push(times_.arrival(latency + times_.across_ns(datagram.from, datagram.to),
                                           ends, datagram.word),
                            Work{WorkKind::datagram, datagram.to, 0, slot});
        }
        latency = in_order ? latency + 1 : times_.draw(random);
    }
}

}  // namespace brokersim
