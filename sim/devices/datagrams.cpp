// Datagrams between brokers: loss, duplicates, late ones, narrow links and full queues.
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

Time Datagrams::leave(MessageFault& fault, std::uint32_t to, std::uint32_t slot) {
    const DatagramInFlight& datagram = in_flight_.at(slot);
    Time const now = scheduler_.now();
    auto lane = std::find_if(fault.lanes.begin(), fault.lanes.end(), [&](const auto& one) {
        return one.from == datagram.from && one.to == to;
    });
    if (lane == fault.lanes.end()) {
        fault.lanes.push_back(MessageFault::Lane{datagram.from, to, now, now, {}});
        lane = std::prev(fault.lanes.end());
    }
    constexpr std::int64_t second = 1'000'000'000;
    Duration const takes{static_cast<std::int64_t>(datagram.bytes.size()) * second /
                         fault.bytes_per_second};
    fault.chances += now < lane->busy_until ? 1U : 0U;
    lane->busy_until = now + takes;
    while (!lane->waiting.empty() && lane->waiting.front().first <= now) {
        lane->waiting.pop_front();
    }
    if (lane->free_at > now) {
        links_.mark_effective(fault.element);
    }
    if (lane->waiting.size() >= fault.queue_max) {
        broker::Random random = draws_of(fault, datagram.from, to, datagram.number);
        std::uint64_t const victim = random.below(lane->waiting.size() + 1);
        links_.mark_effective(fault.element);
        if (victim == lane->waiting.size()) {
            in_flight_.at(slot).evicted = true;
            return now;
        }
        in_flight_.at(lane->waiting[victim].second).evicted = true;
        lane->waiting.erase(lane->waiting.begin() + static_cast<std::ptrdiff_t>(victim));
    }
    lane->free_at = std::max(lane->free_at, now) + takes;
    lane->waiting.emplace_back(lane->free_at, slot);
    return lane->free_at;
}

std::optional<Time> Datagrams::pass_queues(Time at, std::uint32_t slot) {
    const DatagramInFlight& datagram = in_flight_.at(slot);
    std::uint32_t const ends = broker_bit(datagram.from) | broker_bit(datagram.to);
    for (MessageFault& fault : links_.faults()) {
        if (!fault.strikes(ends, datagram.word)) {
            continue;
        }
        if (fault.kind == FaultKind::clog) {
            links_.mark_effective(fault.element);
            fault.held.emplace_back(datagram.to, slot);
            return std::nullopt;
        }
        if (fault.kind == FaultKind::bandwidth) {
            at = at + (leave(fault, datagram.to, slot) - scheduler_.now());
        }
    }
    return at;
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

void Datagrams::send(std::uint32_t from, std::uint32_t to, Bytes bytes, std::uint32_t word) {
    std::uint32_t const number = links_.count_wanted(from, to);
    std::int64_t const latency = times_.draw(from, to);
    Time const sent_before = std::exchange(orders_[links_.number(from, to)].sent, scheduler_.now());
    if (links_.stops(from, to, word)) {
        links_.mark_cut(from, to, word);
        ++lost_;
        return;
    }
    std::uint32_t const ends = broker_bit(from) | broker_bit(to);
    Time at = times_.arrival(latency, ends, word);
    DatagramInFlight datagram{.from = from, .to = to, .word = word, .number = number};
    Time copy_at = at;
    bool meets_clog = false;
    for (MessageFault& fault : links_.faults()) {
        if (!fault.strikes(ends, word)) {
            continue;
        }
        bool const drawn = fault.kind == FaultKind::drop || fault.kind == FaultKind::duplicate ||
                           fault.kind == FaultKind::reorder;
        if (!drawn) {
            meets_clog = meets_clog || fault.kind == FaultKind::clog;
            continue;  // the chances of the others count where they act
        }
        datagram.may_be_copied = datagram.may_be_copied || fault.kind == FaultKind::duplicate;
        // What was late can be overtaken only by what follows soon; a copy needs a receiver.
        bool const soon = scheduler_.now() - sent_before < fault.by;
        bool const counts = fault.kind == FaultKind::reorder ? soon : fault.kind == FaultKind::drop;
        fault.chances += counts ? 1U : 0U;
        broker::Random random = draws_of(fault, from, to, datagram.number);
        if (!random.chance(fault.probability)) {
            continue;
        }
        if (fault.kind == FaultKind::drop) {
            links_.mark_effective(fault.element);
            ++lost_;
            return;
        }
        if (fault.kind == FaultKind::duplicate) {
            datagram.copied_by = fault.element;
            copy_at = times_.arrival(times_.draw(random), ends, word);
            continue;
        }
        datagram.late_by = fault.element;
        datagram.in_time = at;
        at = at + Duration{random.exponential(fault.by.nanoseconds(), fault.by.nanoseconds() * 10)};
    }
    if (meets_clog) {  // only now, since a dropped datagram is no chance
        for (MessageFault& fault : links_.faults()) {
            fault.chances += fault.kind == FaultKind::clog && fault.strikes(ends, word) ? 1U : 0U;
        }
    }
    if (datagram.copied_by != UINT32_MAX) {
        DatagramInFlight copy = datagram;
        copy.bytes = bytes;
        copy.late_by = UINT32_MAX;
        dispatch(copy_at, std::move(copy));
    }
    datagram.bytes = std::move(bytes);
    dispatch(at, std::move(datagram));
}

void Datagrams::delivered(const DatagramInFlight& datagram) {
    std::size_t const link = links_.number(datagram.from, datagram.to);
    std::uint32_t const ends = broker_bit(datagram.from) | broker_bit(datagram.to);
    for (MessageFault& fault : links_.faults()) {
        bool const copies = datagram.may_be_copied && fault.kind == FaultKind::duplicate &&
                            fault.strikes(ends, datagram.word);
        fault.chances += copies ? 1U : 0U;
    }
    if (datagram.copied_by != UINT32_MAX) {
        Half const half{datagram.copied_by, link, datagram.number};
        if (halves_.erase(half) > 0) {
            links_.mark_effective(datagram.copied_by);
        } else {
            halves_.insert(half);
        }
    }
    Order& order = orders_[link];
    if (datagram.number > order.newest) {
        order.newest = datagram.number;
        order.newest_at = scheduler_.now();
    } else if (datagram.number < order.newest && order.newest_at >= datagram.in_time) {
        links_.mark_effective(datagram.late_by);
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
        // In a short queue no late datagram is overtaken, and no copy arrives twice. Their effect
        // is that the queue overflows.
        for (std::uint32_t const waiting : queue) {
            const DatagramInFlight& other = in_flight_.at(waiting);
            if (other.late_by != UINT32_MAX && other.in_time < scheduler_.now()) {
                links_.mark_effective(other.late_by);
            }
            if (waiting != slot && other.number == datagram.number) {
                links_.mark_effective(datagram.copied_by);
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

void Datagrams::release(const MessageFault& clog) {
    broker::Random random{seed_, "network.release", clog.stream};
    // All of them in the order in which they came, or each with its own latency.
    bool const in_order = random.below(2) == 0;
    std::int64_t latency = times_.draw(random);
    for (const auto& [to, slot] : clog.held) {
        const DatagramInFlight& datagram = in_flight_.at(slot);
        std::uint32_t const ends = broker_bit(to) | broker_bit(datagram.from);
        Time const then = times_.arrival(latency, ends, datagram.word);
        scheduler_.push(then, Work{WorkKind::datagram, to, 0, slot});
        latency = in_order ? latency + 1 : times_.draw(random);
    }
}

}  // namespace brokersim
