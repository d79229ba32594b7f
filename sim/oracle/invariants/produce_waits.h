// ProduceWaits: produce requests that wait for replicas. Checks B20.
//
// A producer with acks=all says how long the broker may wait for them (timeout_ms of Kafka's
// produce request, at most broker.request_timeout). That time begins when the request arrives, and
// includes the time that it waits for room.
//
//   B20.overdue the time of a request is over, and the broker does not answer
//   B20.asleep  the broker asks for no wake-up at the end of that time
//   B20.early   it answers REQUEST_TIMED_OUT before that
//   B20.drain   a stopping broker proceeds to its final commit while the request still waits
//
// The rule judges only the oldest request of a connection, as answers keep their order. It skips
// requests that the replicas may have stored, as the leader then only waits for its own disk.
#pragma once

#include "sim/devices/virtual_network.h"
#include "sim/oracle/invariants/checker.h"

#include <cstdint>
#include <vector>

namespace brokersim {

class ProduceWaits : Checker {
public:
    ProduceWaits(const Evidence& evidence, const broker::Tuning& tuning);

    void on(const RequestArrived& event);
    void on(const StepEnded& event) {
        const auto& [node, broker, cause, clock] = event;
        const Waiting& waiting = waiting_[node - 1];
        if (waiting.is_new) {
            check_newest(node, broker);
        }
        if (clock >= waiting.first_end && std::holds_alternative<broker::DeadlineReached>(cause)) {
            check_overdue(node, broker, clock);
        }
        if (broker.state() > broker::NodeState::draining) {
            check_drained(node);
        }
    }
    void on(const Answered& event);
    void on(const ProcessEnded& event) { waiting_[event.node - 1] = Waiting{}; }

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

    [[nodiscard]] Time end_of_wait(const RequestTag& tag) const;
    void check_drained(std::uint32_t node);
    void check_newest(std::uint32_t node, const broker::Node& broker);
    void check_overdue(std::uint32_t node, const broker::Node& broker, Time clock);
    /// The tag of the request if it is the oldest one of a connection that still works.
    [[nodiscard]] const RequestTag* oldest(const Request& request) const;
    /// Whether it is answered, or never will be.
    [[nodiscard]] bool is_over(const Request& request) const;
    /// Whether the leader may wait for its own disk.
    [[nodiscard]] static bool may_be_stored(const broker::Node& broker, const RequestTag& tag);
    void complain(const char* id, std::uint32_t node, const RequestTag& tag, const char* what);

    const VirtualNetwork* network_;
    Duration longest_;
    std::vector<Waiting> waiting_;  // by node - 1
};

}  // namespace brokersim
