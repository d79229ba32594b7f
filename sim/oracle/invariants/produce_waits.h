// ProduceWaits: produce requests that wait for replicas. Checks B20.
//
// A producer with acks=all says how long the broker may wait for them (timeout_ms of Kafka's
// produce request, at most broker.request_timeout). That time begins when the request arrives, and
// includes the time that it waits for room.
//
// The rule judges only the oldest request of a connection, as answers keep their order. It skips
// requests that the replicas may have stored, as the leader then only waits for its own disk.
#pragma once

#include "sim/clients/request_parts.h"
#include "sim/oracle/invariants/checker.h"

namespace brokersim {

class ProduceWaits : Checker {
public:
    using Checker::Checker;

    void on(const RequestArrived& e) {
        if (e.request.kind == RequestKind::produce && e.request.acks != 1) {
            Waiting& waiting = waiting_[e.node - 1];
            Time const ends = end_of_wait(e.request) + budgets::lateness;
            waiting.requests.push_back(Request{e.connection, e.request.correlation_id, ends});
            waiting.first_end = std::min(waiting.first_end, ends);
            waiting.is_new = true;
        }
    }

    void on(const StepEnded& e) {
        Waiting& waiting = waiting_[e.node - 1];
        if (std::exchange(waiting.is_new, false)) {
            const Request& last = waiting.requests.back();
            if (const RequestTag* const tag = oldest(last)) {
                demand("B20.asleep",
                       e.broker.next_deadline() <= last.ends || may_be_stored(e, *tag), e.node,
                       *tag, "asks for no wake-up when the time of a request is over");
            }
        }
        if (e.now >= waiting.first_end &&
            std::holds_alternative<broker::DeadlineReached>(e.cause)) {
            check_overdue(e, waiting);
        }
        if (e.broker.state() > broker::NodeState::draining) {
            for (const Request& each : std::exchange(waiting, {}).requests) {
                if (const RequestTag* const tag = oldest(each)) {
                    demand("B20.drain", false, e.node, *tag,
                           "stops without waiting for an admitted request");
                }
            }
        }
    }

    void on(const ProduceAnswered& answered) {
        const PartAnswered& e = answered.part;
        constexpr Duration rounding{1'000'000};  // requests state whole milliseconds
        if (e.error == broker::protocol::KafkaError::request_timed_out) {
            demand("B20.early", e.now + rounding >= end_of_wait(e.whole), e.node, e.whole,
                   "reports a timeout before the time is over");
        }
    }

    void on(const ProcessEnded& e) { waiting_[e.node - 1] = Waiting{}; }

private:
    struct Request {
        std::uint32_t connection = 0;
        std::int32_t correlation_id = 0;
        Time ends;
    };
    struct Waiting {
        std::vector<Request> requests;   // that the broker may not have answered
        Time first_end = Time::never();  // of their times, by the clock of the broker
        bool is_new = false;             // the last one arrived in this step
    };

    [[nodiscard]] Duration wait_of(const RequestTag& tag) const {
        return std::min(tag.max_wait, tuning_.broker.request_timeout);
    }
    [[nodiscard]] Time end_of_wait(const RequestTag& tag) const {
        return tag.wait_ends - tag.max_wait + wait_of(tag);
    }

    void demand(RuleId id, bool holds, std::uint32_t node, const RequestTag& tag,
                const char* what) {
        require(id, holds, node, "{}: request {} for {}, which may wait {}", what,
                tag.correlation_id, model_[PartitionId{tag.partition}].name, wait_of(tag));
    }

    void check_overdue(const AtBroker& e, Waiting& waiting) {
        std::erase_if(waiting.requests, [this](const Request& each) {
            const Connection& connection = network_->connections().at(each.connection);
            return !connection.carries_answers() || connection.expected.empty() ||
                   connection.expected.front().correlation_id > each.correlation_id;
        });
        waiting.first_end = Time::never();
        for (const Request& each : waiting.requests) {
            waiting.first_end = std::min(waiting.first_end, each.ends);
            if (const RequestTag* const tag = e.now < each.ends ? nullptr : oldest(each)) {
                demand("B20.overdue", may_be_stored(e, *tag), e.node, *tag,
                       "has not answered a request whose time is over");
            }
        }
    }

    /// The tag of the request if it is the oldest one of a connection that still works.
    [[nodiscard]] const RequestTag* oldest(const Request& request) const {
        const Connection& connection = network_->connections().at(request.connection);
        return connection.carries_answers() && connection.arrived > 0 &&
                       connection.expected.front().correlation_id == request.correlation_id
                   ? &connection.expected.front()
                   : nullptr;
    }

    /// Whether the leader may wait for its own disk.
    static bool may_be_stored(const AtBroker& e, const RequestTag& tag) {
        bool may = e.broker.state() != broker::NodeState::running;  // it answers before it ends
        for_each_part(tag, [&](const RequestTag& part, std::size_t) {
            const broker::Replica* const replica = e.broker.replica(PartitionId{part.partition});
            may = may || (replica != nullptr && replica->serving() &&
                          replica->wal().progress().stored() < replica->raft().commit());
        });
        return may;
    }

    std::vector<Waiting> waiting_{topics_.brokers()};  // by node - 1
};

}  // namespace brokersim
