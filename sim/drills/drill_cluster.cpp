// In each round every broker handles one event. Time jumps ahead when none has anything to do.
#include "sim/drills/drill_cluster.h"

#include <algorithm>

namespace brokersim {

using broker::BrokerId;
using broker::Duration;
using broker::Time;

DrillCluster::DrillCluster(std::uint64_t seed, const broker::Topics& topics, broker::Instant now)
    : now_{now} {
    for (std::uint32_t number = 1; number <= topics.brokers(); ++number) {
        hosts_.push_back(std::make_unique<DrillHost>(seed, number, topics.partitions().size()));
    }
}

bool DrillCluster::start(BrokerId machine, const broker::server::ServerConfig& flags) {
    if (!(*this)[machine].start(flags, now_)) {
        return false;
    }
    for (BrokerId peer{1}; peer.value() <= hosts_.size(); ++peer) {
        if (peer != machine && (*this)[peer].is_up()) {
            introduce(machine, peer);
            introduce(peer, machine);
        }
    }
    return true;
}

void DrillCluster::request(BrokerId machine, ByteSpan frame) {
    (*this)[machine].step(now_, broker::RequestReceived{++last_connection_, frame});
}

void DrillCluster::signal_stop(BrokerId machine) {
    if ((*this)[machine].is_up()) {
        (*this)[machine].step(now_, broker::StopRequested{});
    }
}

void DrillCluster::introduce(BrokerId from, BrokerId to) {
    for (Bytes& datagram : (*this)[from].server().introduction(to)) {
        (*this)[to].inbox.push_back({from, std::move(datagram), (*this)[from].link()});
    }
}

void DrillCluster::deliver_from(BrokerId from) {
    DrillHost& sender = (*this)[from];
    for (DrillHost::Datagram& datagram : sender.outbox) {
        if (datagram.peer.value() <= hosts_.size() && (*this)[datagram.peer].is_up() &&
            !sender.is_cut_off && !(*this)[datagram.peer].is_cut_off) {
            (*this)[datagram.peer].inbox.push_back(
                {from, std::move(datagram.bytes), sender.link()});
        }
    }
    sender.outbox.clear();
}

Time DrillCluster::next_deadline() const {
    Time next = Time::never();
    for (const std::unique_ptr<DrillHost>& host : hosts_) {
        next = host->is_up() ? std::min(next, host->next_deadline()) : next;
    }
    return next;
}

bool DrillCluster::run_until(const std::function<bool()>& is_reached, Duration limit) {
    constexpr std::uint64_t rounds_max = 30'000;
    constexpr Duration round_time{10'000};
    Time const end = now_.monotonic + limit;
    for (BrokerId id{1}; id.value() <= hosts_.size(); ++id) {
        deliver_from(id);  // what a step of the operator has sent
    }
    while (!is_reached()) {
        if (now_.monotonic >= end) {
            return false;
        }
        if (++rounds_ > rounds_max) {
            throw TooLong{};
        }
        bool is_busy = false;
        for (BrokerId id{1}; id.value() <= hosts_.size(); ++id) {
            is_busy = (*this)[id].work(now_) || is_busy;
            deliver_from(id);
        }
        Duration const passed =
            is_busy ? round_time : std::min(next_deadline(), end) - now_.monotonic;
        now_ = {now_.monotonic + passed, now_.wall + passed};
    }
    return true;
}

}  // namespace brokersim
