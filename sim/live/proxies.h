// Proxies: TCP proxies between all clients and brokers of a live run, which apply cuts, delays and
// resets to real sockets.
//
// The fault engine changes the same table of links as in a simulated run; here real bytes obey it.
// Each broker reaches every other one through a port of its own. Clients share one port per broker,
// as all of them get the same addresses, and are told apart by the client id of their first
// request. Bytes are never lost while a connection lasts: a cut holds them back, as TCP does.
#pragma once

#include "broker_core/posix/stream.h"
#include "sim/clients/setting.h"
#include "sim/devices/travel_times.h"

#include <cstdint>
#include <deque>
#include <functional>
#include <list>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

/// The client id by which the proxies know a client (0-based).
std::string name_of_client(std::uint32_t client);

class Proxies {
public:
    /// on_arrival: called with a broker (0-based) when bytes reach it.
    Proxies(const Setting& setting, std::function<void(std::uint32_t)> on_arrival);

    /// Opens a proxy port through which the broker `from` reaches `broker`, and returns it. If
    /// `from` is nullopt, the port is for clients. target_port: where `broker` itself listens on
    /// this machine. Throws CommandError.
    std::uint16_t open(std::optional<std::uint32_t> from, std::uint32_t broker,
                       std::uint16_t target_port);

    /// A port that is bound and does not listen refuses connections, lets a broker bind it too, and
    /// keeps the system from choosing it for any other socket. Throws CommandError.
    std::uint16_t reserve_port();

    /// Waits at most `timeout` for socket activity, then forwards the bytes that the links allow.
    void work(Duration timeout);
    /// Breaks the connections of a client that wait for an answer; returns how many.
    std::uint32_t reset(std::uint32_t client);
    /// Makes the connections on which the client waits for a response half-open: nothing is
    /// forwarded any more, not even a close. Returns how many.
    std::uint32_t silence(std::uint32_t client);
    /// Makes all delayed bytes due now; otherwise they would hold up their whole connection.
    void end_delays();

private:
    using Stream = broker::posix::Stream;
    using Acceptor = broker::posix::tcp::acceptor;

    struct Listener {
        Acceptor& port;
        std::optional<std::uint32_t> from;
        std::uint32_t broker;
        std::uint16_t target_port;
        bool awaits_connection = false;
    };
    struct Chunk {
        Time due;
        std::string bytes;
    };
    /// One direction of a connection.
    struct Flow {
        std::uint32_t from = 0;  // indexes into the link table, which has brokers and clients
        std::uint32_t to = 0;
        std::deque<Chunk> chunks;
        std::size_t held = 0;  // the total size of the chunks
        Time lane_free;        // when a bandwidth limit will have let the last chunk through
    };
    struct Relay {
        const Listener* listener;
        Stream near;        // to the side that connected
        Stream far;         // to the broker; not open until the first bytes are forwarded
        std::string first;  // a client's first bytes, buffered until its client id is complete
        bool known = false;
        bool awaits = false;  // a request was received, and no response since
        bool silent = false;  // the connection is half-open: nothing is forwarded
        Flow upstream;
        Flow downstream;
    };

    void accept_at(const Listener& listener);
    void await(Stream& source, Relay& relay, Flow& flow);
    void receive(Stream& source, Relay& relay, Flow& flow);
    /// These two return false if the connection has ended.
    bool serve(Relay& relay);
    bool forward(Stream& target, Flow& flow);
    void enqueue(Flow& flow, std::string_view bytes);
    void identify(Relay& relay, std::string_view bytes);
    /// Whether the connection belongs to this client, and has a request or response in flight.
    [[nodiscard]] bool is_asked_by(std::uint32_t client, const Relay& relay) const;
    /// Whether a partition or a clog fault blocks the flow now.
    bool is_held(const Flow& flow);
    [[nodiscard]] static std::uint64_t ends_of(const Flow& flow);
    [[nodiscard]] Duration until_due(Duration timeout) const;

    Setting setting_;
    std::function<void(std::uint32_t)> on_arrival_;
    TravelTimes times_;
    boost::asio::io_context context_{1};
    std::list<Acceptor> ports_;
    std::list<Listener> listeners_;
    std::list<Relay> relays_;
};

}  // namespace brokersim
