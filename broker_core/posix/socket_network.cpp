// Non-blocking sockets. A turn costs nothing for a connection that is idle.
#include "broker_core/posix/socket_network.h"

#include "broker_core/base/check.h"
#include "broker_core/posix/descriptors.h"
#include "broker_core/protocol/frame.h"

#include <algorithm>
#include <cerrno>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <unistd.h>
#include <utility>

namespace broker::posix {
namespace {

constexpr std::size_t frame_bytes_max = 16 << 20;  // of a request, or a datagram
// Unsent bytes; beyond this, datagrams are dropped.
constexpr std::size_t link_bytes_max = 32 << 20;
// Unsent bytes; beyond this, the requests of a client wait.
constexpr std::size_t client_bytes_max = 256 << 10;
// Read from a peer in one turn: its link carries the records of all its clients, and heartbeats.
constexpr std::size_t peer_read_ahead_bytes = 2 << 20;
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

/// The first bytes from a broker. Read as the length of a Kafka frame they mean 1.6 GB.
constexpr std::uint32_t greeting = 0x62726b31;  // "brk1"
constexpr std::size_t greeting_bytes = 8;       // including its id

void set_option(int socket, int level, int name, int value) {
    ::setsockopt(socket, level, name, &value, sizeof value);
}

void enable_keepalive(int socket) {
    set_option(socket, SOL_SOCKET, SO_KEEPALIVE, 1);
    set_option(socket, IPPROTO_TCP, TCP_KEEPIDLE, keepalive_idle_s);
    set_option(socket, IPPROTO_TCP, TCP_KEEPINTVL, keepalive_interval_s);
    set_option(socket, IPPROTO_TCP, TCP_KEEPCNT, keepalive_probes);
}

void append_datagram(Stream& stream, ByteSpan datagram) {
    append_be(stream.out, static_cast<std::uint32_t>(datagram.size()));
    append(stream.out, datagram);
}

}  // namespace

bool SocketNetwork::Connection::is_backed_up() const {
    return stream.unsent() > client_bytes_max;
}

bool SocketNetwork::Connection::accepts_input() const {
    return reading && !stream.ended && !closing && !is_backed_up() &&
           stream.unread().size() <= frame_bytes_max;
}

bool SocketNetwork::Connection::wants_more() const {
    if (!greeted) {
        return false;  // it may not be admitted
    }
    if (peer != BrokerId{} && stream.unread().size() < peer_read_ahead_bytes) {
        return true;
    }
    auto const frame = protocol::next_frame(stream.unread(), frame_bytes_max);
    bool const is_incomplete = frame && !*frame;
    return is_incomplete && !long_request;
}

SocketNetwork::SocketNetwork(BrokerId self, const std::vector<Address>& brokers) : self_{self} {
    for (const Address& broker : brokers) {
        links_.emplace_back(broker);
        if (links_.size() != self.value()) {
            links_.back().down_since = Clock::now();
        }
    }
}

Result<std::unique_ptr<SocketNetwork>> SocketNetwork::open(BrokerId self,
                                                           const std::vector<Address>& brokers,
                                                           const ListenAddresses& listening) {
    CHECK(self.value() >= 1);
    CHECK(self.value() <= brokers.size());
    std::unique_ptr<SocketNetwork> network{new SocketNetwork{self, brokers}};
    if (network->poller_.descriptor() < 0) {
        return fail(ErrorCode::io_error, "network: no descriptor for epoll");
    }
    auto const claim = [&network](Port port, const Address& address) -> Result<void> {
        Result<Listener> listener = Listener::bind(address);
        if (!listener) {
            return tl::unexpected{listener.error()};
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
        return tl::unexpected{claimed.error()};
    }
    return network;
}

SocketNetwork::~SocketNetwork() {
    for (auto& [id, connection] : connections_) {
        connection.stream.close();
    }
    for (Link& link : links_) {
        link.stream.close();
    }
}

Result<void> SocketNetwork::admit(Admits whom) {
    admits_ = whom;
    for (OpenPort& open : ports_) {
        if (whom == Admits::none) {
            open.listener.close();
        } else if (open.listener.descriptor() < 0 &&
                   (whom == Admits::everyone || open.port != Port::clients)) {
            if (Result<void> const listens = open.listener.listen(); !listens) {
                return listens;
            }
        }
    }
    return {};
}

void SocketNetwork::limit_connections(std::size_t most) {
    connections_max_ = most;
    std::size_t clients = 0;
    for (auto& [id, connection] : connections_) {
        bool const is_client = connection.port != Port::brokers && connection.peer == BrokerId{};
        if (is_client && connection.stream.descriptor >= 0 && ++clients > most) {
            // The buffers stay, as the node may be reading a frame. next() reports the end.
            ::close(std::exchange(connection.stream.descriptor, -1));
            connection.interest = {};
            connection.stream.ended = true;
            ready_.insert(id);
            changed_.push_back(id);
        }
    }
}

bool SocketNetwork::on_loopback() const {
    return std::all_of(ports_.begin(), ports_.end(),
                       [](const OpenPort& open) { return open.listener.on_loopback(); });
}

std::vector<BrokerId> SocketNetwork::not_found() const {
    std::vector<BrokerId> brokers;
    for (std::uint32_t i = 0; i < links_.size(); ++i) {
        if (links_[i].host.failed()) {
            brokers.emplace_back(i + 1);
        }
    }
    return brokers;
}

void SocketNetwork::send(BrokerId to, Bytes datagram) {
    Link& link = links_[to.value() - 1];
    if (link.stream.descriptor < 0) {
        connect(link);
    }
    bool const full = link.stream.unsent() + datagram.size() > link_bytes_max;
    if (link.stream.descriptor < 0 || full) {
        return;
    }
    append_datagram(link.stream, datagram);
}

bool SocketNetwork::is_unreachable(BrokerId peer) const {
    const std::optional<Clock::time_point>& since = links_[peer.value() - 1].down_since;
    return since && Clock::now() >= *since + unreachable_after;
}

void SocketNetwork::connect(Link& link) {
    if (Clock::now() < link.not_before) {
        return;
    }
    const SocketAddress* const address = link.host.find();
    if (address == nullptr) {
        return;
    }
    link.not_before = Clock::now() + reconnect_after;
    int const descriptor =
        ::socket(address->storage.ss_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (descriptor < 0) {
        link.host.forget();  // the machine may lack IPv6
        return;
    }
    if (::connect(descriptor, address->generic(), address->size_bytes) != 0 &&
        errno != EINPROGRESS) {
        ::close(descriptor);
        link.host.forget();
        return;
    }
    set_option(descriptor, IPPROTO_TCP, TCP_NODELAY, 1);
    set_option(descriptor, IPPROTO_TCP, TCP_USER_TIMEOUT, static_cast<int>(link_timeout.count()));
    enable_keepalive(descriptor);
    link.stream.descriptor = descriptor;
    append_be(link.stream.out, greeting);
    append_be(link.stream.out, self_.value());
    if (introduction_) {
        BrokerId const peer{static_cast<std::uint32_t>(&link - links_.data()) + 1};
        for (const Bytes& datagram : introduction_(peer)) {
            append_datagram(link.stream, datagram);
        }
    }
}

void SocketNetwork::drop(Link& link) {
    link.down_since = link.down_since.value_or(Clock::now());
    link.stream.close();
    link.host.forget();
    link.not_before = Clock::now() + reconnect_after;
}

void SocketNetwork::send_to_peer(Link& link) {
    if (link.stream.descriptor < 0) {
        return;
    }
    std::size_t const unsent = link.stream.unsent();
    if (link.stream.ended || !link.stream.flush()) {
        drop(link);
    } else if (link.down_since && link.stream.unsent() < unsent) {
        link.down_since.reset();
        link.host.confirm();
    }
}

void SocketNetwork::respond(ConnectionId connection, Bytes frame) {
    auto const at = connections_.find(connection.value());
    if (at == connections_.end() || at->second.closing) {
        return;
    }
    changed_.push_back(at->first);
    Bytes& out = at->second.stream.out;
    if (out.empty()) {
        out = std::move(frame);
    } else {
        append(out, frame);
    }
}

void SocketNetwork::close(ConnectionId connection) {
    auto const at = connections_.find(connection.value());
    if (at != connections_.end()) {
        at->second.closing = true;
        changed_.push_back(at->first);
    }
}

void SocketNetwork::read(ConnectionId connection, Reading reading) {
    auto const at = connections_.find(connection.value());
    if (at != connections_.end()) {
        at->second.reading = reading == Reading::yes;
        ready_.insert(at->first);
        changed_.push_back(at->first);
    }
}

std::size_t SocketNetwork::unsent() const {
    std::size_t bytes = 0;
    for (const auto& [id, connection] : connections_) {
        bytes += connection.stream.unsent();
    }
    return bytes;
}

bool SocketNetwork::send_out() {
    bool has_event = false;
    std::ranges::sort(changed_);
    changed_.erase(std::ranges::unique(changed_).begin(), changed_.end());
    for (std::uint64_t const id : changed_) {
        auto const at = connections_.find(id);
        if (at == connections_.end()) {
            continue;
        }
        Connection& connection = at->second;
        Stream& stream = connection.stream;
        auto const watch = [&] {
            return poller_.watch(stream.descriptor, id, connection.interest,
                                 {connection.accepts_input(), stream.has_output()});
        };
        bool const was_backed_up = connection.is_backed_up();
        bool const is_broken = !stream.flush() || !watch();
        if (is_broken) {
            stream.ended = true;  // next() reports it to the node
            stream.out.clear();
            stream.sent = 0;
            watch();  // ends its interest, or epoll would report it in every turn
        }
        if (is_broken || (was_backed_up && !connection.is_backed_up())) {
            has_event = true;
            ready_.insert(id);
        }
        stream.trim(spares_);
        if (connection.closing && !stream.has_output()) {
            stream.close();
            connections_.erase(at);
        }
    }
    changed_.clear();
    return has_event;
}

void SocketNetwork::wait(Duration patience, int wakes) {
    if (send_out()) {
        patience = Duration{};
    }
    std::vector<pollfd> asked;  // ppoll() ignores the descriptor -1
    for (Link& link : links_) {
        if (link.down_since && link.stream.descriptor < 0) {
            connect(link);  // two followers may have nothing to send to each other
        }
        // Peers send nothing on a link, but may close it.
        short const events = link.stream.has_output() ? POLLIN | POLLOUT : POLLIN;
        asked.push_back(pollfd{link.stream.descriptor, events, 0});
    }
    asked.push_back(pollfd{poller_.descriptor(), POLLIN, 0});
    asked.push_back(pollfd{wakes, POLLIN, 0});
    bool const accepts = Clock::now() >= accept_not_before_;
    for (const OpenPort& open : ports_) {
        asked.push_back(pollfd{accepts ? open.listener.descriptor() : -1, POLLIN, 0});
    }
    std::int64_t const ns = patience.nanoseconds();
    timespec const limit{ns / 1'000'000'000, ns % 1'000'000'000};
    if (::ppoll(asked.data(), asked.size(), &limit, nullptr) <= 0) {
        return;
    }
    for (std::size_t i = 0; i < links_.size(); ++i) {
        if ((asked[i].revents & (POLLIN | POLLHUP | POLLERR)) != 0) {
            links_[i].stream.receive();
        }
        send_to_peer(links_[i]);
    }
    if (asked[links_.size()].revents != 0) {
        receive_from_connections();
        send_out();
    }
    if (accepts) {
        accept_all();
    }
}

void SocketNetwork::receive_from_connections() {
    for (const epoll_event& event : poller_.ready(connections_.size())) {
        std::uint64_t const id = event.data.u64;
        changed_.push_back(id);
        auto const at = connections_.find(id);
        if (at != connections_.end() && (event.events & (EPOLLIN | EPOLLHUP | EPOLLERR)) != 0) {
            Connection& connection = at->second;
            spares_.give_to(connection.stream.in);
            while (connection.stream.receive() && connection.wants_more()) {
            }
            ready_.insert(id);
        }
    }
}

void SocketNetwork::accept_all() {
    short_of_descriptors_ = connections_.size() >= connections_max_;
    for (const OpenPort& open : ports_) {
        while (open.listener.descriptor() >= 0) {
            // Only the greeting tells a broker from a client, so a few more are accepted.
            bool const is_full =
                open.port != Port::brokers &&
                connections_.size() >= connections_max_ + connections_of_broker * links_.size();
            int const accepted = is_full ? -1 : open.listener.accept();
            if (accepted >= 0) {
                enable_keepalive(accepted);
                ++last_connection_;
                Connection& connection = connections_[last_connection_];
                connection.stream.descriptor = accepted;
                connection.port = open.port;
                connection.host = remote_host(accepted);
                changed_.push_back(last_connection_);
                continue;
            }
            if (is_full || (errno != EAGAIN && errno != EINTR && errno != ECONNABORTED)) {
                // The connection stays in the queue, and poll() would report it again at once.
                short_of_descriptors_ |= is_full || errno == EMFILE || errno == ENFILE;
                accept_not_before_ = Clock::now() + accept_after;
            }
            break;
        }
    }
}

bool SocketNetwork::welcome(const Connection& connection) const {
    if (connection.peer == BrokerId{}) {
        return connection.port != Port::brokers && admits_ != Admits::brokers &&
               connections_.size() <= connections_max_;
    }
    return connection.port != Port::clients && connection.peer.value() <= links_.size();
}

std::optional<Event> SocketNetwork::next() {
    if (auto const last = connections_.find(turn_); last != connections_.end()) {
        last->second.stream.take(given_);
    }
    given_ = 0;
    while (!ready_.empty()) {
        auto const later = ready_.upper_bound(turn_);
        turn_ = later != ready_.end() ? *later : *ready_.begin();
        auto const at = connections_.find(turn_);
        if (std::optional<Event> event = at != connections_.end() ? next_of(at) : std::nullopt) {
            return event;
        }
        ready_.erase(turn_);
        changed_.push_back(turn_);  // its input buffer has room again
    }
    return std::nullopt;
}

std::optional<Event> SocketNetwork::next_of(std::map<std::uint64_t, Connection>::iterator at) {
    ConnectionId const id{at->first};
    Connection& connection = at->second;
    if (connection.closing || !connection.reading || connection.is_backed_up()) {
        return std::nullopt;
    }
    Stream& stream = connection.stream;
    bool known = true;
    if (!connection.greeted && stream.unread().size() >= greeting_bytes) {
        connection.greeted = true;
        if (load_be<std::uint32_t>(stream.unread().data()) == greeting) {
            connection.peer = BrokerId{load_be<std::uint32_t>(stream.unread().data() + 4)};
            stream.take(greeting_bytes);
        }
        known = welcome(connection);
    }
    if (connection.long_request && connection.long_request->complete()) {
        connection.long_request.reset();
    }
    if (known && connection.greeted && connection.peer == BrokerId{} && !connection.long_request) {
        connection.long_request = protocol::LongRequest::begin(stream.unread(), frame_bytes_max);
    }
    if (connection.long_request) {
        stream.take(connection.long_request->take(stream.unread()));
        if (connection.long_request->complete()) {
            return RequestReceived{id, connection.long_request->payload(), connection.host};
        }
    }
    Result<std::optional<ByteSpan>> frame{std::nullopt};
    if (connection.greeted) {
        frame = protocol::next_frame(stream.unread(), frame_bytes_max);
    }
    if (known && frame && *frame) {
        given_ = protocol::frame_length_size_bytes + (*frame)->size();
        if (connection.peer != BrokerId{}) {
            return DatagramReceived{connection.peer, **frame, id};
        }
        return RequestReceived{id, **frame, connection.host};
    }
    if (known && frame && !stream.ended) {
        return std::nullopt;
    }
    // Closed, not admitted, or neither a broker nor a Kafka client.
    stream.close();
    connections_.erase(at);
    return ConnectionClosed{id};
}

}  // namespace broker::posix
