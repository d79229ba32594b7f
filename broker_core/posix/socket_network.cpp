// Non-blocking sockets. A turn costs nothing for a connection that is idle.
#include "broker_core/posix/socket_network.h"

#include "broker_core/base/check.h"
#include "broker_core/posix/descriptors.h"

#include <algorithm>
#include <array>
#include <boost/asio/executor_work_guard.hpp>
#include <netinet/tcp.h>
#include <utility>

namespace broker::posix {
namespace {

// Unsent bytes; beyond this, datagrams are dropped.
constexpr std::size_t link_bytes_max = 32 << 20;
// Unsent bytes; beyond this, the requests of a client wait.
constexpr std::size_t client_bytes_max = 64 << 10;
// A request up to this size needs no claim, so that heartbeats and metadata never wait.
constexpr std::size_t short_request_bytes = 1 << 10;
// While memory is tight, a client whose requests hold more than this is not read.
constexpr std::size_t crowding_bytes = 4 << 10;
// Read in one turn. The link of a peer carries the records of all its clients, and heartbeats.
constexpr std::size_t client_turn_bytes = 64 << 10;
constexpr std::size_t peer_turn_bytes = 2 << 20;
// The longest wait while claims wait, and the most of a turn's work that is held against a client.
constexpr Duration stall_tick = 10_ms;
constexpr std::chrono::milliseconds reconnect_after{100};
constexpr std::chrono::seconds unreachable_after{3};
constexpr std::chrono::milliseconds accept_after{100};  // an error such as too many open files

// TCP doubles its pause after each retransmission, up to two minutes, and gives up after fifteen.
// A new connection ends a healed partition sooner, and finds a peer that has another address.
constexpr std::chrono::milliseconds link_timeout{5'000};
// A machine that lost power closes no connection. Keepalive frees those within two minutes.
constexpr int keepalive_idle_s = 60;
constexpr int keepalive_interval_s = 10;
constexpr int keepalive_probes = 6;

void set_option(Stream& stream, int level, int name, int value) {
    ::setsockopt(stream.socket.native_handle(), level, name, &value, sizeof value);
}

void enable_keepalive(Stream& stream) {
    set_option(stream, SOL_SOCKET, SO_KEEPALIVE, 1);
    set_option(stream, IPPROTO_TCP, TCP_KEEPIDLE, keepalive_idle_s);
    set_option(stream, IPPROTO_TCP, TCP_KEEPINTVL, keepalive_interval_s);
    set_option(stream, IPPROTO_TCP, TCP_KEEPCNT, keepalive_probes);
}

/// Empty if the other end has already gone.
std::string remote_host(const Stream& stream) {
    error_code gone;
    asio::ip::address host = stream.socket.remote_endpoint(gone).address();
    if (host.is_v6() && host.to_v6().is_v4_mapped()) {
        host = asio::ip::make_address_v4(asio::ip::v4_mapped, host.to_v6());
    }
    return gone ? "" : host.to_string();
}

void append_datagram(Stream& stream, ByteSpan datagram) {
    append_be(stream.out, static_cast<std::uint32_t>(datagram.size()));
    append(stream.out, datagram);
}

}  // namespace

bool SocketNetwork::Connection::accepts_input() const {
    return reading && !closing && !is_crowding && !frame_waits &&
           stream.unsent() < client_bytes_max;
}

SocketNetwork::SocketNetwork(BrokerId self, const std::vector<Address>& brokers,
                             NetworkMemory memory)
    : self_{self}, memory_{memory.connections_bytes}, datagram_bytes_{memory.datagram_bytes} {
    for (const Address& broker : brokers) {
        links_.push_back({broker, {tcp::socket{context_}}});
        if (links_.size() != self.value()) {
            links_.back().down_since = Clock::now();
        }
    }
}

Result<std::unique_ptr<SocketNetwork>> SocketNetwork::open(BrokerId self,
                                                           const std::vector<Address>& brokers,
                                                           const ListenAddresses& listening,
                                                           NetworkMemory memory) {
    CHECK(self.value() >= 1);
    CHECK(self.value() <= brokers.size());
    std::unique_ptr<SocketNetwork> network{new SocketNetwork{self, brokers, memory}};
    auto const claim = [&network](Port port, const Address& address) -> Result<void> {
        Result<tcp::acceptor> listener = bind_port(network->context_, address);
        if (!listener) {
            return std::unexpected{listener.error()};
        }
        network->ports_.push_back(OpenPort{port, std::move(*listener)});
        return {};
    };
    Result<void> claimed = claim(listening.brokers ? Port::clients : Port::shared,
                                 listening.listen.value_or(brokers[self.value() - 1]));
    if (claimed && listening.brokers) {
        claimed = claim(Port::brokers, *listening.brokers);
    }
    if (!claimed) {
        return std::unexpected{claimed.error()};
    }
    return network;
}

SocketNetwork::~SocketNetwork() {
    for (auto& [id, connection] : connections_) {
        connection.stream.close();
    }
}

Result<void> SocketNetwork::admit(Admits whom) {
    admits_ = whom;
    for (OpenPort& open : ports_) {
        if (whom == Admits::none) {
            open.acceptor = tcp::acceptor{context_};
            open.listens = false;
        } else if (whom == Admits::everyone || open.port != Port::clients) {
            if (Result<void> const listens = listen_on(open.acceptor); !listens) {
                return listens;
            }
            open.listens = true;
        }
    }
    return {};
}

void SocketNetwork::limit_connections(std::size_t most) {
    connections_max_ = most;
    std::size_t clients = 0;
    for (auto& [id, connection] : connections_) {
        bool const is_client =
            connection.port != Port::brokers && connection.reader.peer() == BrokerId{};
        if (is_client && connection.stream.socket.is_open() && ++clients > most) {
            abort(id);
        }
    }
}

bool SocketNetwork::on_loopback() const {
    return std::all_of(ports_.begin(), ports_.end(), [](const OpenPort& open) {
        return open.acceptor.local_endpoint().address().is_loopback();
    });
}

std::vector<BrokerId> SocketNetwork::not_found() const {
    std::vector<BrokerId> brokers;
    for (std::uint32_t i = 0; i < links_.size(); ++i) {
        if (links_[i].is_not_found) {
            brokers.emplace_back(i + 1);
        }
    }
    return brokers;
}

void SocketNetwork::send(BrokerId to, Bytes datagram) {
    Link& link = links_[to.value() - 1];
    connect(link);
    if (!link.stream.socket.is_open() || link.stream.unsent() + datagram.size() > link_bytes_max) {
        return;
    }
    append_datagram(link.stream, datagram);
}

bool SocketNetwork::is_unreachable(BrokerId peer) const {
    const std::optional<Clock::time_point>& since = links_[peer.value() - 1].down_since;
    return since && Clock::now() >= *since + unreachable_after;
}

void SocketNetwork::look_up(Link& link) {
    error_code is_name;
    asio::ip::address const numeric = asio::ip::make_address(link.host.host, is_name);
    if (!is_name) {
        link.untried = {{numeric, static_cast<std::uint16_t>(link.host.port)}};
        return;
    }
    link.is_looking = true;
    resolver_.async_resolve(link.host.host, std::to_string(link.host.port),
                            [&link](error_code error, const tcp::resolver::results_type& found) {
                                link.is_looking = false;
                                link.is_not_found = error.failed();
                                link.not_before =
                                    error ? Clock::now() + reconnect_after : Clock::time_point{};
                                link.untried.assign(found.begin(), found.end());
                            });
}

void SocketNetwork::connect(Link& link) {
    if (link.stream.socket.is_open() || link.is_looking || Clock::now() < link.not_before) {
        return;
    }
    if (link.untried.empty()) {
        look_up(link);
    }
    if (link.is_looking) {
        return;
    }
    link.not_before = Clock::now() + reconnect_after;
    link.tried = link.untried.front();
    link.untried.erase(link.untried.begin());
    if (!link.stream.connect(link.tried)) {
        return;  // the machine may lack IPv6
    }
    set_option(link.stream, IPPROTO_TCP, TCP_USER_TIMEOUT, static_cast<int>(link_timeout.count()));
    enable_keepalive(link.stream);
    append_be(link.stream.out, greeting);
    append_be(link.stream.out, self_.value());
    if (introduction_) {
        BrokerId const peer{static_cast<std::uint32_t>(&link - links_.data()) + 1};
        for (const Bytes& datagram : introduction_(peer)) {
            append_datagram(link.stream, datagram);
        }
    }
}

void SocketNetwork::Link::send() {
    std::size_t const unsent = stream.unsent();
    if (stream.ended || !stream.flush()) {
        down_since = down_since.value_or(Clock::now());
        stream.close();
        not_before = Clock::now() + reconnect_after;
    } else if (down_since && stream.unsent() < unsent) {
        down_since.reset();
        untried = {tried};  // it is the first to try after a break
    }
}

void SocketNetwork::serve_links() {
    for (Link& link : links_) {
        if (link.down_since) {
            connect(link);  // two followers may have nothing to send to each other
        }
        link.send();
        Stream& stream = link.stream;
        // Peers send nothing on a link, but may close it.
        await(stream.socket, tcp::socket::wait_read, stream.awaits_input, [&stream] {
            std::array<std::byte, short_request_bytes> dropped{};
            stream.receive(dropped);
        });
        if (stream.has_output()) {
            await(stream.socket, tcp::socket::wait_write, stream.awaits_room, [] {});
        }
    }
}

SocketNetwork::Connection* SocketNetwork::find(ConnectionId id) {
    auto const at = connections_.find(id);
    return at == connections_.end() || at->second.closing ? nullptr : &at->second;
}

void SocketNetwork::respond(ConnectionId id, Bytes frame) {
    Connection* const connection = find(id);
    if (connection == nullptr) {
        return;
    }
    changed_.insert(id);
    Bytes& out = connection->stream.out;
    if (out.empty()) {
        out = std::move(frame);
    } else {
        append(out, frame);
    }
    // Short responses wait for the end of the turn, and share a system call.
    if (connection->stream.unsent() >= client_bytes_max || memory_.is_tight()) {
        flush(id, *connection);
    }
    count(id, *connection);
    memory_.settle(id);
}

void SocketNetwork::close(ConnectionId id) {
    if (Connection* const connection = find(id)) {
        connection->closing = true;
        connection->reader = {};
        connection->held = {};
        changed_.insert(id);
    }
}

void SocketNetwork::read(ConnectionId id, Reading reading) {
    if (Connection* const connection = find(id)) {
        connection->reading = reading == Reading::yes;
        if (connection->reading) {
            ready_.insert(id);
        }
        changed_.insert(id);
    }
}

bool SocketNetwork::claim(ConnectionId id, std::size_t bytes) {
    Connection* const connection = find(id);
    if (connection == nullptr) {
        return false;  // the node learns of the end next
    }
    changed_.insert(id);
    bool const is_granted = memory_.claim(id, bytes);
    connection->node_waits = connection->node_waits || !is_granted;
    return is_granted;
}

void SocketNetwork::hold(ConnectionId id, const Held& held) {
    if (Connection* const connection = find(id)) {
        connection->held = held;
        connection->is_crowding = memory_.is_tight() && held.requests_bytes > crowding_bytes;
        changed_.insert(id);
        count(id, *connection);
    }
}

bool SocketNetwork::is_exempt(ConnectionId id, const Connection& connection) const {
    std::uint32_t const peer = connection.reader.peer().value();
    return peer >= 1 && peer <= links_.size() && links_[peer - 1].inbound == id &&
           connection.reader.room_bytes() <= datagram_bytes_;
}

void SocketNetwork::count(ConnectionId id, Connection& connection) {
    const Held& held = connection.held;
    std::size_t const frame_bytes = is_exempt(id, connection) ? 0 : connection.reader.held_bytes();
    memory_.count(id, {.claimable_bytes = frame_bytes + connection.stream.out.capacity() +
                                          held.working_bytes + held.responses_bytes,
                       .other_bytes = held.requests_bytes,
                       .awaits_broker = held.working_bytes > 0});
    for (ConnectionId const holder : memory_.excess()) {
        ++evictions_;
        abort(holder);
    }
}

void SocketNetwork::abort(ConnectionId id) {
    connections_.at(id).stream.abort();
    close(id);
    changed_.insert(id);
    memory_.forget(id);
    aborted_.push_back(id);
}

std::size_t SocketNetwork::unsent() const {
    std::size_t bytes = 0;
    for (const auto& [id, connection] : connections_) {
        bytes += connection.stream.unsent();
    }
    return bytes;
}

void SocketNetwork::flush(ConnectionId id, Connection& connection) {
    Stream& stream = connection.stream;
    std::size_t const unsent = stream.unsent();
    if (!stream.flush()) {
        stream.ended = true;
        stream.out.clear();
        stream.sent = 0;
    }
    if (stream.out.empty()) {
        stream.out = Bytes{};
    }
    memory_.on_moved(id, unsent - stream.unsent());
}

void SocketNetwork::send_out() {
    for (ConnectionId const id : std::exchange(changed_, {})) {
        auto const at = connections_.find(id);
        if (at == connections_.end()) {
            continue;
        }
        Connection& connection = at->second;
        Stream& stream = connection.stream;
        flush(id, connection);
        if (connection.closing && !stream.has_output()) {
            stream.close();
            connections_.erase(at);
            short_of_descriptors_ = connections_.size() >= connections_max_;
            memory_.forget(id);
            continue;
        }
        if (connection.accepts_input() && !stream.ended) {
            await(
                stream.socket, tcp::socket::wait_read, stream.awaits_input,
                [this, id, &connection] {
                    FrameReader& reader = connection.reader;
                    reader.allow(reader.peer() == BrokerId{} ? client_turn_bytes : peer_turn_bytes);
                    ready_.insert(id);
                    changed_.insert(id);
                });
        }
        if (stream.has_output()) {
            await(stream.socket, tcp::socket::wait_write, stream.awaits_room,
                  [this, id] { changed_.insert(id); });
        }
        if (stream.ended && connection.accepts_input()) {
            ready_.insert(id);  // next() reports it to the node
        }
        count(id, connection);
        memory_.settle(id);
    }
}

void SocketNetwork::wait(Duration patience) {
    send_out();
    if (!ready_.empty() || !aborted_.empty() || memory_.has_turn()) {
        patience = Duration{};
    } else if (memory_.has_waiters()) {
        patience = std::min(patience, stall_tick);
    }
    serve_links();
    for (OpenPort& open : ports_) {
        if (open.listens && Clock::now() >= accept_not_before_) {
            await(open.acceptor, tcp::socket::wait_read, open.awaits_connection,
                  [this] { has_new_connection_ = true; });
        }
    }
    Clock::time_point const rests = Clock::now();
    auto const waits_without_sockets = asio::make_work_guard(context_);
    context_.restart();
    if (patience > Duration{}) {
        context_.run_one_for(std::chrono::nanoseconds{patience.nanoseconds()});
    }
    context_.poll();
    // A client cannot move bytes while this process syncs, or is stopped.
    Duration const worked{std::chrono::nanoseconds{rests - woke_}.count()};
    woke_ = Clock::now();
    Duration const rested{std::chrono::nanoseconds{woke_ - rests}.count()};
    for (ConnectionId const id :
         memory_.suspects_after(std::min(worked, stall_tick) + std::min(rested, patience))) {
        flush(id, connections_.at(id));  // epoll is silent until much of the socket is free
        changed_.insert(id);
        if (memory_.has_stalled(id)) {
            ++evictions_;
            abort(id);
        }
    }
    if (std::exchange(has_new_connection_, false)) {
        accept_all();
    }
}

void SocketNetwork::accept_all() {
    short_of_descriptors_ = connections_.size() >= connections_max_;
    for (OpenPort& open : ports_) {
        while (open.listens) {
            // Only the greeting tells a broker from a client, so a few more are accepted.
            bool const is_full =
                open.port != Port::brokers &&
                connections_.size() >= connections_max_ + connections_of_broker * links_.size();
            error_code error = asio::error::no_descriptors;
            if (Stream stream{tcp::socket{context_}};
                !is_full && stream.accept(open.acceptor, error)) {
                enable_keepalive(stream);
                std::string host = remote_host(stream);
                ConnectionId const id{++last_connection_};
                connections_.emplace(id, Connection{std::move(stream), open.port, std::move(host)});
                changed_.insert(id);
                count(id, connections_.at(id));
                continue;
            }
            if (error != asio::error::would_block && error != asio::error::connection_aborted) {
                // The connection stays in the queue, and would be reported again at once.
                short_of_descriptors_ |= error.value() == EMFILE || error.value() == ENFILE;
                accept_not_before_ = Clock::now() + accept_after;
            }
            break;
        }
    }
}

bool SocketNetwork::welcome(const Connection& connection) const {
    if (connection.reader.peer() == BrokerId{}) {
        return connection.port != Port::brokers && admits_ != Admits::brokers &&
               connections_.size() <= connections_max_;
    }
    return connection.port != Port::clients && connection.reader.peer().value() <= links_.size();
}

std::optional<Event> SocketNetwork::next() {
    given_ = {};
    if (Connection* const last = find(turn_)) {
        count(turn_, *last);
        memory_.settle(turn_);
    }
    while (aborted_.empty()) {
        std::optional<ConnectionId> const claimant = memory_.take_turn();
        if (!claimant && ready_.empty()) {
            return std::nullopt;
        }
        auto const later = ready_.upper_bound(turn_);
        turn_ = claimant ? *claimant : later != ready_.end() ? *later : *ready_.begin();
        changed_.insert(turn_);
        Connection* const connection = find(turn_);
        if (connection != nullptr && claimant) {
            connection->frame_waits = false;
            ready_.insert(turn_);
            if (std::exchange(connection->node_waits, false)) {
                return RoomFreed{turn_};
            }
        }
        if (auto event = connection != nullptr ? next_of(turn_, *connection) : std::nullopt) {
            return event;
        }
        ready_.erase(turn_);
    }
    // Before all other events, because the node still holds their requests.
    ConnectionId const id = aborted_.back();
    aborted_.pop_back();
    return ConnectionClosed{id};
}

std::optional<Event> SocketNetwork::next_of(ConnectionId id, Connection& connection) {
    using enum FrameReader::Outcome;
    FrameReader& reader = connection.reader;
    while (connection.accepts_input()) {
        std::size_t const received = reader.received_bytes();
        FrameReader::Outcome const outcome =
            connection.stream.ended ? waits : reader.read(connection.stream);
        memory_.on_moved(id, reader.received_bytes() - received);
        if (outcome == malformed || (outcome == greeted && !welcome(connection)) ||
            connection.stream.ended) {
            close(id);
            return ConnectionClosed{id};
        }
        if (outcome == waits) {
            break;
        }
        if (outcome == needs_room) {
            connection.frame_waits = reader.room_bytes() > short_request_bytes &&
                                     !is_exempt(id, connection) &&
                                     !memory_.claim(id, reader.room_bytes());
            if (!connection.frame_waits) {
                reader.begin_frame();
                count(id, connection);
            }
        } else if (outcome == complete) {
            given_ = reader.take();
            if (reader.peer() == BrokerId{}) {
                return RequestReceived{id, given_.payload(), connection.host};
            }
            // The former connection of that broker loses its exemption.
            changed_.insert(std::exchange(links_[reader.peer().value() - 1].inbound, id));
            return DatagramReceived{reader.peer(), given_.payload(), id};
        }
    }
    return std::nullopt;
}

}  // namespace broker::posix
