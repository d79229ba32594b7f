// The client connections of one node. Response slots keep the responses in request order.
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/base/fifo.h"
#include "broker_core/base/ids.h"
#include "broker_core/base/probes.h"
#include "broker_core/broker/topics.h"
#include "broker_core/env/network.h"
#include "broker_core/protocol/error_code.h"
#include "broker_core/protocol/frame.h"
#include "broker_core/wal/promise.h"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace broker {

/// A request as it arrived. It refers to the bytes of its event.
struct ClientRequest {
    ConnectionId connection;
    protocol::RequestHeader header;
    ByteSpan body;
    ByteSpan frame;  // header and body
    std::string_view client_host{};
};

template <class Response>
Bytes frame_of(const protocol::RequestHeader& header, const Response& response) {
    Bytes frame;
    protocol::append_response(frame, header.correlation_id, response, header.api_version);
    return frame;
}

/// The offsets of a stored batch; -1: unknown, or not stored.
struct BatchOffsets {
    Offset base_offset{-1};
    Offset log_start{-1};  // the first readable record of its partition
};

/// The result for one partition of a produce request.
struct ProduceResult {
    std::optional<PartitionId> partition;  // none: it does not exist
    std::string unknown_topic;             // then the name in the request, which may be empty
    std::int32_t unknown_index = 0;
    protocol::KafkaError error = protocol::KafkaError::none;
    BatchOffsets place;
    bool done = false;
    std::uint64_t admitted_bytes = 0;  // released when the part ends
};

/// The place of one request in the response order of its connection.
struct Slot {
    std::int32_t correlation_id = 0;
    std::int16_t api_version = 0;
    std::vector<ProduceResult> produce;  // empty for other requests
    std::uint32_t produce_open = 0;      // parts without a result yet
    Bytes frame;                         // the complete response, once known
    std::optional<PartitionId> starved;  // of a fetch: the partition to serve first
    Network::Held held;                  // for the request, beyond this slot itself
    bool answered = false;
    bool is_fetch = false;
    bool is_deferred = false;  // until it is answered, `frame` holds the body of the request
};

/// Sends exactly one response per slot, in slot order, or closes the connection.
class Connections {
public:
    /// pipelined_max: a connection with this many unanswered requests is not read.
    Connections(const Topics& topics, Network& network, std::uint32_t pipelined_max, Probes& probes)
        : topics_{topics}, network_{network}, pipelined_max_{pipelined_max}, probes_{probes} {}

    /// Allocates the next response slot of a connection. The first slot creates the connection.
    std::uint64_t open_slot(const ClientRequest& request);
    /// The same for a fetch. Each may hold a megabyte, so a connection with a few is not read.
    std::uint64_t open_fetch_slot(const ClientRequest& request);
    /// The same for a request whose response could grow stale: its slot keeps the request, and is
    /// due when all earlier responses have left.
    void open_deferred_slot(const ClientRequest& request);
    struct DueSlot {
        ConnectionId connection;  // may have been closed since
        std::uint64_t slot = 0;
    };
    [[nodiscard]] bool has_due() const { return !due_.empty(); }
    /// Requires has_due().
    DueSlot take_due();
    /// Returns the slot, or nullptr if the connection is closed or the slot is answered. Valid
    /// until the next call that answers, closes or opens a slot.
    Slot* find(ConnectionId connection, std::uint64_t slot);
    /// The size of a request that waits for admission; the connection is not read meanwhile.
    /// 0: none, which is ignored if the connection is unknown, since it may have been closed.
    void set_waiting(ConnectionId connection, std::size_t bytes);
    /// What an unanswered request keeps in memory from now on. Requires that find() has its slot.
    void hold(ConnectionId connection, std::uint64_t slot, const Network::Held& held);
    /// Names the partition that later fetches of an open connection serve first.
    void set_starved(ConnectionId connection, std::optional<PartitionId> partition) {
        connections_.at(connection).starved = partition;
    }
    /// Sets the response of a slot. Ignored if the connection is closed.
    void answer(ConnectionId connection, std::uint64_t slot, Bytes frame);
    /// The same, but encodes the response.
    template <class Response>
    void respond(ConnectionId connection, std::uint64_t slot, const Response& response) {
        if (const Slot* const open = find(connection, slot)) {
            answer(
                connection, slot,
                frame_of({.api_version = open->api_version, .correlation_id = open->correlation_id},
                         response));
        }
    }
    /// The same for a request that has no slot yet.
    template <class Response>
    void respond(const ClientRequest& request, const Response& response) {
        answer(request.connection, open_slot(request), frame_of(request.header, response));
    }
    /// Sets the result of one part of a produce request; the last part sends the response. Only the
    /// first result of a part counts, later ones are ignored. Returns the admitted bytes to
    /// release.
    std::uint64_t end_part(const wal::ProducePart& part, protocol::KafkaError error,
                           const BatchOffsets& place);
    /// Drops every unsent response that reports a batch as stored, and all later responses on the
    /// same connection. Returns the admitted bytes to release.
    std::uint64_t drop_unsent_acks();
    /// Closes the connection and drops its pending responses. Returns the admitted bytes to
    /// release.
    std::uint64_t close(ConnectionId connection);
    /// The client closed the connection. Returns the admitted bytes to release.
    std::uint64_t forget(ConnectionId connection);
    std::uint64_t close_all();

    /// The parts of produce requests that have no result yet.
    [[nodiscard]] std::vector<wal::ProducePart> open_parts() const;
    /// The number of requests without a response.
    [[nodiscard]] std::uint64_t unanswered() const { return unanswered_; }
    [[nodiscard]] std::size_t size() const { return connections_.size(); }

private:
    struct Connection {
        Fifo<Slot> slots;
        std::uint64_t first = 0;        // number of slots.front()
        std::uint32_t fetches = 0;      // among the slots
        std::size_t waiting_bytes = 0;  // of its request that waits for admission
        Network::Held held;             // the sum of its slots
        Network::Held told;             // last passed to Network::hold()
        bool read = true;               // the state last passed to Network::read()
        std::optional<PartitionId> starved;
    };

    static constexpr std::uint32_t fetches_max = 4;

    /// Tells the network what the connection holds, and whether to read it.
    void update_reading(ConnectionId id, Connection& connection);
    void tell_held(ConnectionId id, Connection& connection);
    static void set_held(Connection& connection, Slot& slot, const Network::Held& held);
    void complete(ConnectionId id, Slot& slot);

    void flush(ConnectionId id, Connection& connection);
    /// Removes the slots from `first` on; returns their admitted bytes.
    std::uint64_t drop_slots(Connection& connection, Slot* first);
    void encode_produce(Slot& slot);

    const Topics& topics_;
    Network& network_;
    std::uint32_t pipelined_max_;
    Probes& probes_;
    std::map<ConnectionId, Connection> connections_;
    Fifo<DueSlot> due_;
    std::uint64_t unanswered_ = 0;
};

}  // namespace broker
