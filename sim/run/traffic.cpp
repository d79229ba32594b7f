// Matches arrivals with departures.
#include "sim/run/traffic.h"

#include "sim/clients/request_parts.h"

namespace brokersim {

using reports::Cargo;

void Traffic::begin(std::uint32_t brokers, const std::shared_ptr<SpillFile>& file) {
    brokers_ = brokers;
    links_.assign(std::size_t{brokers} * brokers, SpillingList<std::size_t>{file});
}

std::size_t Traffic::link(std::uint32_t from, std::uint32_t to) const {
    return std::size_t{from - 1} * brokers_ + to - 1;
}

void Traffic::depart(reports::Flight flight) {
    flight.sent_event = event_;
    flight.sent_ns = time_ns_;
    flights_.push_back(flight);
}

void Traffic::on_datagram_sent(const reports::Flight& flight) {
    links_[link(flight.from, flight.to)].push_back(flights_.size());
    depart(flight);
}

void Traffic::on_datagram_received(std::uint32_t from, std::uint32_t to, std::uint32_t number) {
    SpillingList<std::size_t>& sent = links_[link(from, to)];
    if (number == 0 || number > sent.size()) {
        return;
    }
    reports::Flight& flight = flights_[sent[number - 1]];
    if (flight.event == 0) {  // a duplicated datagram keeps its first arrival
        flight.event = event_;
        flight.time_ns = time_ns_;
    }
}

void Traffic::on_request_sent(std::uint32_t connection, std::uint32_t node, const RequestTag& tag) {
    std::vector<std::size_t>& parts = requests_[{connection, tag.correlation_id}];
    parts.clear();
    for_each_part(tag, [&](const RequestTag& of, std::size_t) {
        parts.push_back(flights_.size());
        depart(reports::Flight{.cargo = Cargo::produce, .to = node, .partition = of.partition});
    });
}

void Traffic::on_answer_sent(std::uint32_t node, std::uint32_t connection, const RequestTag& tag) {
    std::vector<std::size_t>& parts = answers_[{connection, tag.correlation_id}];
    parts.clear();
    for_each_part(tag, [&](const RequestTag& of, std::size_t) {
        parts.push_back(flights_.size());
        depart(reports::Flight{
            .cargo = Cargo::produce_reply, .from = node, .partition = of.partition});
    });
}

void Traffic::mark_refused(std::uint32_t connection, std::int32_t correlation, std::size_t place) {
    if (auto const found = answers_.find({connection, correlation}); found != answers_.end()) {
        flights_[found->second[place]].refused = true;
    }
}

void Traffic::arrive(std::map<Call, std::vector<std::size_t>>& waiting, const Call& call) {
    auto const found = waiting.find(call);
    if (found == waiting.end()) {
        return;
    }
    for (std::size_t const part : found->second) {
        flights_[part].event = event_;
        flights_[part].time_ns = time_ns_;
    }
    waiting.erase(found);
}

void Traffic::on_request_received(std::uint32_t connection, std::int32_t correlation) {
    arrive(requests_, {connection, correlation});
}

void Traffic::on_answer_received(std::uint32_t connection, std::int32_t correlation) {
    arrive(answers_, {connection, correlation});
}

}  // namespace brokersim
