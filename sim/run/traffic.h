// Traffic: every message between brokers, and every produce request and response, as Flights.
#pragma once

#include "reports/diagnosis/timeline.h"
#include "sim/engine/spilling_list.h"
#include "sim/observer.h"

#include <cstdint>
#include <map>
#include <memory>
#include <utility>
#include <vector>

namespace brokersim {

/// Notes when each message was sent, and when it arrived. Nodes are numbered from 1.
class Traffic {
public:
    /// flights: must outlive this object.
    explicit Traffic(SpillingList<reports::Flight>& flights) : flights_{flights} {}

    /// file: spill file for the index of sent datagrams; may be nullptr.
    void begin(std::uint32_t brokers, const std::shared_ptr<SpillFile>& file);
    /// Sets the current event, to which the following calls belong.
    void at(std::uint64_t event, std::int64_t time_ns) {
        event_ = event;
        time_ns_ = time_ns;
    }
    void on_datagram_sent(const reports::Flight& flight);
    void on_datagram_received(std::uint32_t from, std::uint32_t to, std::uint32_t number);
    void on_request_sent(std::uint32_t connection, std::uint32_t node, const RequestTag& tag);
    void on_request_received(std::uint32_t connection, std::int32_t correlation);
    void on_answer_sent(std::uint32_t node, std::uint32_t connection, const RequestTag& tag);
    /// Marks the response in flight as an error for the partition at index `place` of its request.
    void mark_refused(std::uint32_t connection, std::int32_t correlation, std::size_t place);
    void on_answer_received(std::uint32_t connection, std::int32_t correlation);

private:
    using Call = std::pair<std::uint32_t, std::int32_t>;  // connection, correlation id

    std::size_t link(std::uint32_t from, std::uint32_t to) const;
    void depart(reports::Flight flight);
    void arrive(std::map<Call, std::vector<std::size_t>>& waiting, const Call& call);

    SpillingList<reports::Flight>& flights_;
    std::vector<SpillingList<std::size_t>> links_;  // by link: index of each datagram's flight
    std::map<Call, std::vector<std::size_t>> requests_;
    std::map<Call, std::vector<std::size_t>> answers_;
    std::uint32_t brokers_ = 0;
    std::uint64_t event_ = 0;
    std::int64_t time_ns_ = 0;
};

}  // namespace brokersim
