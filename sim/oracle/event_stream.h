// EventStream: decodes what brokers do into typed events (events.h), once. It keeps the model
// current, and publishes the events to the checkers that reports/terms/rule_table.h names.
#pragma once

#include "sim/oracle/invariants/checker.h"

#include <memory>

namespace brokersim {

struct Stream;

struct BrokerStep {
    const broker::Event& event;
    broker::Instant clock;    // the node's own clock
    bool damage_met = false;  // its disk has given this process wrong bytes
    broker::NodeState began_in = broker::NodeState::running;
    Time late_deadline = Time::never();  // the deadline of the next timer, if a fault delays it
};

/// An answer's promise to a client about all records up to an offset.
struct Promise {
    PartitionId partition;
    Told end;                   // behind the last record that it covers
    bool is_watermark = false;  // else an acknowledgement with acks=all
};

struct DecodedResponse {
    std::uint32_t stored = 0;  // the number of batches that it acknowledges
    bool has_records = false;  // of a fetch
    std::vector<Promise> promises;
};

/// The term of a partition at a broker that serves it; else -1.
[[nodiscard]] std::int64_t term_at(const broker::Node& broker, PartitionId partition);

/// Nodes are numbered from 1.
class EventStream {
public:
    /// model: that of the evidence.
    EventStream(const Evidence& evidence, Model& model);
    EventStream(const EventStream&) = delete;
    EventStream& operator=(const EventStream&) = delete;
    ~EventStream();

    /// A client makes a request: notes what clients have been told so far.
    void on_request(RequestTag& request) const;
    /// Returns the partitions whose committed log a leader has replaced, after a legal loss.
    const std::vector<PartitionId>& on_step(std::uint32_t node, const broker::Node& broker,
                                            const BrokerStep& step);
    /// A datagram of the last step leaves.
    void on_datagram(std::uint32_t node, ByteSpan datagram);
    /// A response of the last step leaves. payload: without its length. The result is valid until
    /// the next one.
    const DecodedResponse& on_response(std::uint32_t node, const broker::Node& broker,
                                       const RequestTag& request, ByteSpan payload);
    void on_down(std::uint32_t node);
    /// Publishes an event that needs no decoding; event_stream.cpp lists them.
    template <class Event>
    void publish(const Event& event);

private:
    std::unique_ptr<Stream> stream_;
};

}  // namespace brokersim
