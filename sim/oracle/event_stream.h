// EventStream: decodes what brokers do into typed events (events.h), once, and publishes them to
// the checkers that the table of rules names (reports/terms/rule_table.h).
#pragma once

#include "sim/devices/connection.h"
#include "sim/oracle/invariants/checker.h"

#include <cstdint>
#include <memory>

namespace brokersim {

class RaftInvariants;

struct BrokerStep {
    const broker::Event& event;
    broker::Instant clock;    // the node's own clock
    bool damage_met = false;  // its disk has given this process wrong bytes
    broker::NodeState began_in = broker::NodeState::running;
    Time late_deadline = Time::never();  // the deadline of the next timer, if a fault delays it
};

/// Nodes are numbered from 1.
class EventStream {
public:
    /// logs: keeps evidence.logs current, and gets the facts of each step before the checkers.
    EventStream(const Evidence& evidence, const broker::Tuning& tuning, RaftInvariants& logs);
    EventStream(const EventStream&) = delete;
    EventStream& operator=(const EventStream&) = delete;
    ~EventStream();

    void on_request(const RequestArrived& arrival);
    void on_step(std::uint32_t node, const broker::Node& broker, const BrokerStep& step);
    /// A datagram of the last step leaves.
    void on_datagram(std::uint32_t node, ByteSpan datagram);
    /// A response of the last step leaves. payload: without its length.
    void on_response(std::uint32_t node, const broker::Node& broker, const RequestTag& request,
                     ByteSpan payload, const ResponseSummary& summary);
    /// The messages of the last step have left, and the process goes on.
    void on_step_over(std::uint32_t node, const broker::Node& broker, const broker::Event& cause);
    void on_down(std::uint32_t node);

private:
    class Decoder;
    std::unique_ptr<Decoder> decoder_;
};

}  // namespace brokersim
