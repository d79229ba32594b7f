// HeldRequests: hands requests that wait at a broker to the rules about them.
//
//   long_polls.h       fetches that wait for records: B18
//   produce_waits.h    produce requests that wait for replicas: B20
//   admission_limit.h  the bytes of those requests: L8
#pragma once

#include "sim/oracle/invariants/admission_limit.h"
#include "sim/oracle/invariants/long_polls.h"
#include "sim/oracle/invariants/produce_waits.h"
#include "sim/oracle/invariants/response_summary.h"

namespace brokersim {

class HeldRequests {
public:
    HeldRequests(const Evidence& evidence, const VirtualNetwork& network,
                 const broker::Tuning& tuning)
        : polls_{evidence, network},
          produces_{evidence, network, tuning.broker.request_timeout},
          admission_{evidence.violations, tuning.broker.admission_bytes} {}

    /// A request reaches the broker, which may answer it in the step that begins now.
    void on_arrival(std::uint32_t node, std::uint32_t connection, const RequestTag& tag) {
        polls_.on_arrival(node, connection, tag);
        produces_.on_arrival(node, connection, tag);
    }
    /// The step for the event is over, and its answers have left. clock: as the broker read it.
    void on_step_over(std::uint32_t node, const broker::Node& broker, const broker::Event& event,
                      Time clock) {
        polls_.on_step_over(node, broker, clock);
        produces_.on_step_over(node, broker, clock,
                               std::holds_alternative<broker::DeadlineReached>(event));
        if (const auto* const request = std::get_if<broker::RequestReceived>(&event)) {
            admission_.on_request(node, request->frame.size(), broker.admitted_bytes());
        }
    }
    /// A response leaves.
    void on_response(std::uint32_t node, const broker::Node& broker, const RequestTag& tag,
                     const ResponseSummary& response, Time clock) {
        if (response.found_nothing) {
            polls_.on_empty_answer(node, tag, clock);
        } else if (response.fetched_bytes > 0 && !response.found_error) {
            polls_.on_records(node, broker, tag, response.fetched_bytes, clock);
        } else if (response.timed_out) {
            produces_.on_timed_out(node, tag, clock);
        }
    }
    void on_down(std::uint32_t node) {
        polls_.on_down(node);
        produces_.on_down(node);
    }

private:
    LongPolls polls_;
    ProduceWaits produces_;
    AdmissionLimit admission_;
};

}  // namespace brokersim
