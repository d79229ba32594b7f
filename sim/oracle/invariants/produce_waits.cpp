// Produce requests that wait, looked at when they arrive and when their time is over.
#include "sim/oracle/invariants/produce_waits.h"

#include "sim/clients/request_parts.h"

#include <fmt/core.h>

#include <algorithm>

namespace brokersim {

ProduceWaits::ProduceWaits(const Evidence& evidence, const broker::Tuning& tuning)
    : Checker{evidence}, network_{evidence.network}, longest_{tuning.broker.request_timeout} {
    waiting_.resize(topics_.brokers());
}

void ProduceWaits::on(const RequestArrived& event) {
    const auto& [node, connection, tag] = event;
    if (tag.kind != RequestKind::produce || tag.acks == 1) {
        return;
    }
    Waiting& waiting = waiting_[node - 1];
    Time const ends = end_of_wait(tag);
    waiting.requests.push_back(Request{connection, tag.correlation_id, ends});
    waiting.first_end = std::min(waiting.first_end, ends);
    waiting.is_new = true;
}

Time ProduceWaits::end_of_wait(const RequestTag& tag) const {
    return tag.wait_ends - tag.max_wait + std::min(tag.max_wait, longest_);
}

void ProduceWaits::on(const Answered& event) {
    const auto& [node, broker, tag, response, clock] = event;
    if (!response.timed_out) {
        return;
    }
    constexpr Duration rounding{1'000'000};  // requests state whole milliseconds
    violations_.checked(Rule::b20);
    if (clock + rounding < end_of_wait(tag)) {
        complain("B20.early", node, tag, "reports a timeout before the time is over");
    }
}

void ProduceWaits::check_drained(std::uint32_t node) {
    for (const Request& each : waiting_[node - 1].requests) {
        violations_.checked(Rule::b20);
        if (const RequestTag* const tag = oldest(each)) {
            complain("B20.drain", node, *tag, "stops without waiting for an admitted request");
        }
    }
    waiting_[node - 1] = Waiting{};
}

void ProduceWaits::check_newest(std::uint32_t node, const broker::Node& broker) {
    Waiting& waiting = waiting_[node - 1];
    waiting.is_new = false;
    const Request& last = waiting.requests.back();
    const RequestTag* const tag = oldest(last);
    violations_.checked(Rule::b20);
    if (tag != nullptr && broker.next_deadline() > last.ends && !may_be_stored(broker, *tag)) {
        violations_.by({Mechanism::request_deadline_late});
        complain("B20.asleep", node, *tag,
                 "asks for no wake-up when the time of a request is over");
    }
}

void ProduceWaits::check_overdue(std::uint32_t node, const broker::Node& broker, Time clock) {
    Waiting& waiting = waiting_[node - 1];
    std::erase_if(waiting.requests, [this](const Request& each) { return is_over(each); });
    waiting.first_end = Time::never();
    for (const Request& each : waiting.requests) {
        waiting.first_end = std::min(waiting.first_end, each.ends);
        const RequestTag* const tag = clock < each.ends ? nullptr : oldest(each);
        if (tag != nullptr && !may_be_stored(broker, *tag)) {
            violations_.by({broker.next_deadline() <= clock ? Mechanism::expired_request_kept
                                                            : Mechanism::request_deadline_late});
            complain("B20.overdue", node, *tag, "has not answered a request whose time is over");
        }
    }
}

bool ProduceWaits::is_over(const Request& request) const {
    const Connection& connection = network_->connections().at(request.connection);
    return !connection.carries_answers() || connection.expected.empty() ||
           connection.expected.front().correlation_id > request.correlation_id;
}

const RequestTag* ProduceWaits::oldest(const Request& request) const {
    const Connection& connection = network_->connections().at(request.connection);
    return connection.carries_answers() && connection.arrived > 0 &&
                   connection.expected.front().correlation_id == request.correlation_id
               ? &connection.expected.front()
               : nullptr;
}

bool ProduceWaits::may_be_stored(const broker::Node& broker, const RequestTag& tag) {
    bool may = broker.state() != broker::NodeState::running;  // it answers before it ends
    for_each_part(tag, [&](const RequestTag& part, std::size_t) {
        const broker::Replica* const replica = broker.replica(PartitionId{part.partition});
        may = may || (replica != nullptr && replica->serving() &&
                      replica->wal().progress().stored() < replica->raft().commit());
    });
    return may;
}

void ProduceWaits::complain(const char* id, std::uint32_t node, const RequestTag& tag,
                            const char* what) {
    violations_.add(id, node, [&] {
        return fmt::format("n{} {}: request {} for {}, which may wait {} ms", node, what,
                           tag.correlation_id, topics_.label(PartitionId{tag.partition}),
                           std::min(tag.max_wait, longest_).nanoseconds() / 1'000'000);
    });
}

}  // namespace brokersim
