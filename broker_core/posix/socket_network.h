// SocketNetwork: implements env/network.h on TCP, with one port for clients and peers, or one
// for each.
//
// A broker that connects first identifies itself, with bytes that cannot start a Kafka frame. So a
// broker that is not able to answer clients yet, but needs its peers to become so, turns clients
// away although both use one port: they try another broker at once, instead of waiting here. Each
// pair of brokers uses one connection per direction. It is opened at the start, and reopened
// after a pause when it broke or the peer acknowledged nothing for seconds; datagrams in it are
// then lost, as env/network.h permits.
//
// All work happens in wait(), which sends bytes and looks for new ones, and next(), which receives
// them as frames. So the owner of the event loop decides where it blocks, and no call from a node
// does. ConnectionMemory decides who has to wait for memory, and who loses its connection.
#pragma once

#include "broker_core/env/event.h"
#include "broker_core/env/network.h"
#include "broker_core/posix/connection_memory.h"
#include "broker_core/posix/daemon.h"
#include "broker_core/posix/frame_reader.h"
#include "broker_core/posix/stream.h"

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <vector>

namespace broker::posix {

/// Whose new connections are accepted.
enum class Admits : std::uint8_t { none, brokers, everyone };

class SocketNetwork final : public Network {
public:
    /// brokers: the addresses at which the brokers reach each other, by id - 1. Claims the ports,
    /// but accepts no connection yet. Errors: busy (a port is in use), not_found (a host name
    /// without an address), io_error.
    static Result<std::unique_ptr<SocketNetwork>> open(BrokerId self,
                                                       const std::vector<Address>& brokers,
                                                       const ListenAddresses& listening = {},
                                                       NetworkMemory memory = {});
    ~SocketNetwork() override;

    // Network
    void send(BrokerId to, Bytes datagram) override;
    void respond(ConnectionId connection, Bytes frame) override;
    /// Responses given before the close are still sent.
    void close(ConnectionId connection) override;
    void read(ConnectionId connection, Reading reading) override;
    bool claim(ConnectionId connection, std::size_t bytes) override;
    void hold(ConnectionId connection, const Held& held) override;
    [[nodiscard]] bool is_unreachable(BrokerId peer) const override;

    /// Sends as much as the sockets accept without blocking. If they are idle, waits for data, for
    /// another event of context(), or for about `patience`.
    void wait(Duration patience);
    [[nodiscard]] asio::io_context& context() { return context_; }
    /// Returns the next received frame, from each connection in turn. Its bytes stay valid until
    /// the next call. nullopt: call wait() again.
    std::optional<Event> next();
    /// Gives the first datagrams of a connection to another broker.
    using Introduction = std::function<std::vector<Bytes>(BrokerId)>;
    void introduce_with(Introduction introduction) { introduction_ = std::move(introduction); }
    /// Existing connections stay. Errors: busy, io_error: another process took a port meanwhile.
    /// After `none` the ports are given up.
    Result<void> admit(Admits whom);
    /// With more connections than these, new clients are turned away and brokers are not. Clients
    /// beyond a lower limit lose their descriptors at once, the newest first.
    void limit_connections(std::size_t most);
    /// Whether all ports are reachable from this machine only.
    [[nodiscard]] bool on_loopback() const;
    /// The brokers whose host names have no address at present.
    [[nodiscard]] std::vector<BrokerId> not_found() const;
    /// Whether the process has no descriptors for further connections.
    [[nodiscard]] bool short_of_descriptors() const { return short_of_descriptors_; }
    /// The number of connections that it has closed for lack of memory.
    [[nodiscard]] std::uint64_t evictions() const { return evictions_; }
    /// Bytes for clients that are not sent yet.
    [[nodiscard]] std::size_t unsent() const;

private:
    using Clock = std::chrono::steady_clock;

    enum class Port : std::uint8_t { shared, clients, brokers };
    struct Connection {
        Stream stream;
        Port port = Port::shared;
        std::string host;  // the address of the other end
        FrameReader reader;
        Held held;  // by the node
        bool reading = true;
        bool closing = false;      // close once everything is sent
        bool is_crowding = false;  // it holds many requests while memory is tight
        bool frame_waits = false;  // for its turn to claim memory
        bool node_waits = false;   // the same

        /// Its requests wait until the client has read its responses, and while memory is short.
        [[nodiscard]] bool accepts_input() const;
    };
    /// A name may be unknown when a broker starts, and may get another address with every start of
    /// its machine. It may have several, of which the broker listens on one. So each connection
    /// that fails moves on to the next address, and after the last one looks the name up again.
    struct Link {
        Address host;
        Stream stream;
        std::vector<tcp::endpoint> untried = {};
        tcp::endpoint tried = {};
        bool is_looking = false;
        bool is_not_found = false;
        Clock::time_point not_before = {};                 // of the next attempt to connect
        std::optional<Clock::time_point> down_since = {};  // until a connection is established
        ConnectionId inbound = {};                         // that carried its last datagram

        void send();
    };
    struct OpenPort {
        Port port;
        tcp::acceptor acceptor;
        bool listens = false;
        bool awaits_connection = false;
    };

    SocketNetwork(BrokerId self, const std::vector<Address>& brokers, NetworkMemory memory);

    void accept_all();
    void connect(Link& link);
    /// Takes seconds at times, so it runs in a thread of Asio.
    void look_up(Link& link);
    void serve_links();
    /// nullptr: it is closed, or closes.
    Connection* find(ConnectionId id);
    void flush(ConnectionId id, Connection& connection);
    /// Sends what the sockets accept, and closes connections that are finished.
    void send_out();
    /// Whether the greeting shows a client or broker that this port admits at present.
    [[nodiscard]] bool welcome(const Connection& connection) const;
    std::optional<Event> next_of(ConnectionId id, Connection& connection);
    /// Whether it is the present connection of a broker, and its frame has a usual size.
    [[nodiscard]] bool is_exempt(ConnectionId id, const Connection& connection) const;
    /// Tells memory_ what the connection holds, and closes those that hold too much then.
    void count(ConnectionId id, Connection& connection);
    /// Resets the connection and frees its memory at once. next() tells the node.
    void abort(ConnectionId id);

    asio::io_context context_{1};
    tcp::resolver resolver_{context_};
    BrokerId self_;
    std::vector<OpenPort> ports_;
    Admits admits_ = Admits::none;
    Clock::time_point accept_not_before_;
    bool has_new_connection_ = false;
    bool short_of_descriptors_ = false;
    std::uint64_t evictions_ = 0;
    std::size_t connections_max_ = UINT32_MAX;
    std::uint64_t last_connection_ = 0;
    std::map<ConnectionId, Connection> connections_;
    std::set<ConnectionId> ready_;  // connections for which next() may have an event
    // Connections that may have output or another interest since send_out().
    std::set<ConnectionId> changed_;
    std::vector<ConnectionId> aborted_;  // the node does not know it yet
    ConnectionMemory memory_;
    std::size_t datagram_bytes_;
    Clock::time_point woke_ = Clock::now();  // from the last wait()
    Introduction introduction_;
    std::vector<Link> links_;  // by broker - 1
    ConnectionId turn_;        // the connection served last
    Frame given_;              // its frame, which the caller may still be reading
};

}  // namespace broker::posix
