// Connections: the ordered connections between clients and brokers of the simulated network.
//
// A connection is first in, first out, and loses nothing until it breaks; then neither side knows
// what the other one received. A frame sent into a partition kills the connection silently, as a
// dead link does: the client notices by its own timeout. This class draws the times of delivery;
// the world delivers.
#pragma once

#include "broker_core/base/random.h"
#include "sim/devices/connection.h"
#include "sim/devices/links.h"
#include "sim/devices/travel_times.h"
#include "sim/engine/scheduler.h"

#include <cstdint>
#include <span>
#include <vector>

namespace brokersim {

class Connections {
public:
    Connections(Scheduler& scheduler, Links& links, TravelTimes& times)
        : scheduler_{scheduler}, links_{links}, times_{times} {}

    /// Returns the id of the new connection, which all other functions take.
    std::uint32_t open(std::uint32_t client, std::uint32_t broker);
    /// Sends a request. Returns the connection's copy of the tag, or nullptr if the request is lost
    /// or expects no response.
    RequestTag* request(std::uint32_t connection, const RequestTag& tag, Bytes frame);
    /// Sends a response, and returns false if it is lost. tag: the tag of its request, if any.
    /// successes: the number of batches that it reports as stored.
    bool respond(std::uint32_t connection, Bytes frame, std::int64_t leader_epoch,
                 const RequestTag& tag = {}, std::uint32_t successes = 0);
    [[nodiscard]] std::size_t frame_bytes(std::uint32_t slot) const {
        return frames_.at(slot).bytes.size();
    }
    FrameInFlight take_frame(std::uint32_t slot) { return frames_.take(slot); }
    /// Drops the frames that arrived on the connection and were not read.
    void drop_unread(Connection& connection);

    void close_by_client(std::uint32_t connection);
    void close_by_broker(std::uint32_t connection);
    /// Picks a random request in flight that arrives only in part; later ones are lost. Call before
    /// reset().
    void break_frame(std::uint32_t connection, broker::Random& random);
    /// Breaks the connection and notifies both sides. lose_requests: requests in flight are lost,
    /// too. Returns whether anything was in flight.
    bool reset(std::uint32_t connection, bool lose_requests);
    /// The broker's process has died. Its clients get a reset, unless the machine died as well
    /// (`silently`).
    void broker_gone(std::uint32_t broker, bool silently);

    /// The number of requests that all clients have sent. A produce request counts once per batch.
    [[nodiscard]] std::uint64_t requests() const { return requests_; }
    /// The number of connection attempts by all clients.
    [[nodiscard]] std::uint64_t attempts() const { return connections_.size(); }
    [[nodiscard]] Connection& at(std::uint32_t id) { return connections_[id]; }
    [[nodiscard]] const Connection& at(std::uint32_t id) const { return connections_[id]; }
    /// Ids of connections that their client has not closed, ascending.
    [[nodiscard]] const std::vector<std::uint32_t>& live() const { return live_; }
    [[nodiscard]] std::span<const std::uint32_t> live_of(std::uint32_t client) const {
        return client < live_by_client_.size() ? live_by_client_[client]
                                               : std::span<const std::uint32_t>{};
    }

private:
    Scheduler& scheduler_;
    Links& links_;
    TravelTimes& times_;
    Pool<FrameInFlight> frames_;
    std::vector<Connection> connections_;  // by id
    std::vector<std::uint32_t> live_;
    std::vector<std::vector<std::uint32_t>> live_by_client_;
    std::uint64_t requests_ = 0;
};

}  // namespace brokersim
