// Accepts connections, and moves bytes when their links allow it.
#include "sim/live/proxies.h"

#include "broker_core/base/bytes.h"
#include "sim/live/live_error.h"
#include "sim/world/client_set.h"

#include <fmt/core.h>

#include <algorithm>
#include <arpa/inet.h>
#include <array>
#include <cerrno>
#include <charconv>
#include <cstring>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>
#include <utility>

namespace brokersim {
namespace {

constexpr std::size_t held_max = 1U << 20U;  // bytes buffered per direction before reading stops
constexpr std::string_view client_prefix = "brokersim-";

sockaddr_in loopback(std::uint16_t port) {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_port = htons(port);
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    return address;
}

void set_no_delay(int socket) {
    int const yes = 1;
    ::setsockopt(socket, IPPROTO_TCP, TCP_NODELAY, &yes, sizeof yes);
}

/// Closes the socket with a TCP reset.
void close_with_reset(int socket) {
    if (socket >= 0) {
        linger const at_once{1, 0};
        ::setsockopt(socket, SOL_SOCKET, SO_LINGER, &at_once, sizeof at_once);
        ::close(socket);
    }
}

void close_if_open(int socket) {
    if (socket >= 0) {
        ::close(socket);
    }
}

/// The client id in the header of a Kafka request; nullopt: it is not complete yet.
std::optional<std::string_view> client_id_of(std::string_view request) {
    constexpr std::size_t length_at = 12;  // after size, api key, api version and correlation id
    constexpr std::size_t text_at = 14;
    if (request.size() < text_at) {
        return std::nullopt;
    }
    auto const high = static_cast<unsigned char>(request[length_at]);
    auto const low = static_cast<unsigned char>(request[length_at + 1]);
    std::size_t const length = std::size_t{high} << 8U | low;
    constexpr std::size_t null_length = 0xffff;
    if (length == null_length) {
        return std::string_view{};
    }
    return request.size() < text_at + length ? std::nullopt
                                             : std::optional{request.substr(text_at, length)};
}

}  // namespace

std::string name_of_client(std::uint32_t client) {
    return fmt::format("{}{}", client_prefix, client);
}

Proxies::Proxies(const Setting& setting, std::function<void(std::uint32_t)> on_arrival)
    : setting_{setting},
      on_arrival_{std::move(on_arrival)},
      times_{setting.config.seed, setting.config.latency, setting.config.client_latency,
             setting.scheduler, setting.network.links()} {}

Proxies::~Proxies() {
    for (const Relay& relay : relays_) {
        close_if_open(relay.near);
        close_if_open(relay.far);
    }
    for (const Listener& listener : listeners_) {
        ::close(listener.socket);
    }
}

std::uint16_t Proxies::open(std::optional<std::uint32_t> from, std::uint32_t broker,
                            std::uint16_t target_port) {
    int const socket = ::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    sockaddr_in address = loopback(0);
    socklen_t size = sizeof address;
    auto* const generic = reinterpret_cast<sockaddr*>(&address);
    constexpr int waiting_max = 64;
    if (socket < 0 || ::bind(socket, generic, size) != 0 || ::listen(socket, waiting_max) != 0 ||
        ::getsockname(socket, generic, &size) != 0) {
        int const why = errno;
        close_if_open(socket);
        throw LiveError{ExitCode::environment,
                        fmt::format("no port for a proxy: {}", std::strerror(why))};
    }
    listeners_.push_back(Listener{socket, from, broker, target_port});
    return ntohs(address.sin_port);
}

// -------------------------------------------------------------------------------------------------
// Links

std::uint32_t Proxies::ends_of(const Flow& flow) const {
    std::uint32_t const brokers = setting_.config.brokers;
    return (flow.from < brokers ? broker_bit(flow.from) : 0U) |
           (flow.to < brokers ? broker_bit(flow.to) : 0U);
}

bool Proxies::is_held(const Flow& flow) {
    Links& links = setting_.network.links();
    bool held = links.stops(flow.from, flow.to, 0);
    if (held && !flow.chunks.empty()) {
        links.mark_cut(flow.from, flow.to, 0);
    }
    for (const MessageFault& fault : links.faults()) {
        if (fault.kind == FaultKind::clog && fault.strikes(ends_of(flow), 0)) {
            held = true;
            if (!flow.chunks.empty()) {
                links.mark_effective(fault.element);
            }
        }
    }
    return held;
}

void Proxies::enqueue(Flow& flow, std::string_view bytes) {
    Links& links = setting_.network.links();
    std::uint32_t const ends = ends_of(flow);
    links.count_wanted(flow.from, flow.to);
    bool const between_brokers = std::max(flow.from, flow.to) < setting_.config.brokers;
    Time due = between_brokers ? times_.arrival(times_.draw(flow.from, flow.to), ends, 0)
                               : times_.client_arrival(flow.from, flow.to);
    for (MessageFault& fault : links.faults()) {
        if (fault.kind == FaultKind::clog && fault.strikes(ends, 0)) {
            ++fault.chances;
        }
        if (fault.kind == FaultKind::bandwidth && fault.strikes(ends, 0) &&
            fault.bytes_per_second > 0) {
            constexpr std::int64_t second = 1'000'000'000;
            auto const size = static_cast<std::int64_t>(bytes.size());
            flow.lane_free = std::max(flow.lane_free, setting_.now()) +
                             Duration{size * second / fault.bytes_per_second};
            due = std::max(due, flow.lane_free);
            ++fault.chances;
            links.mark_effective(fault.element);
        }
    }
    due = flow.chunks.empty() ? due : std::max(due, flow.chunks.back().due);
    flow.held += bytes.size();
    flow.chunks.push_back(Chunk{due, std::string{bytes}});
}

void Proxies::identify(Relay& relay, std::string_view bytes) {
    relay.first += bytes;
    std::optional<std::string_view> const id = client_id_of(relay.first);
    if (!id) {
        return;
    }
    // Connections with an unknown client id count as those of the last client.
    std::uint32_t const own = clients_of(setting_.config) - 1;
    std::uint32_t client = own;
    if (id->starts_with(client_prefix)) {
        std::from_chars(id->data() + client_prefix.size(), id->data() + id->size(), client);
        client = std::min(client, own);
    }
    std::uint32_t const member = setting_.network.links().client_member(client);
    relay.upstream.from = member;
    relay.downstream.to = member;
    relay.known = true;
    enqueue(relay.upstream, std::exchange(relay.first, {}));
}

// -------------------------------------------------------------------------------------------------
// Sockets

void Proxies::accept_at(const Listener& listener) {
    int const near = ::accept4(listener.socket, nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC);
    if (near < 0) {
        return;
    }
    Links& links = setting_.network.links();
    for (MessageFault& fault : links.faults()) {
        if (!listener.from && fault.kind == FaultKind::refuse &&
            fault.strikes(broker_bit(listener.broker), 0)) {
            ++fault.chances;
            links.mark_effective(fault.element);
            close_with_reset(near);
            return;
        }
    }
    set_no_delay(near);
    Relay relay{.listener = &listener, .near = near};
    std::uint32_t const from = listener.from.value_or(0);
    relay.known = listener.from.has_value();
    relay.upstream.from = relay.downstream.to = from;
    relay.upstream.to = relay.downstream.from = listener.broker;
    relays_.push_back(std::move(relay));
}

bool Proxies::connect_to_broker(Relay& relay) {
    relay.far = ::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (relay.far < 0) {
        return false;
    }
    set_no_delay(relay.far);
    sockaddr_in const address = loopback(relay.listener->target_port);
    return ::connect(relay.far, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0 ||
           errno == EINPROGRESS;
}

void Proxies::receive(int socket, Relay& relay, Flow& flow) {
    std::array<char, 65536> bytes;
    ssize_t const count = ::recv(socket, bytes.data(), bytes.size(), 0);
    if (count < 0 && (errno == EAGAIN || errno == EINTR)) {
        return;
    }
    if (count <= 0) {
        flow.ended = true;
        return;
    }
    std::string_view const taken{bytes.data(), static_cast<std::size_t>(count)};
    bool const asks = &flow == &relay.upstream;
    relay.awaits = asks;
    if (asks && !relay.known) {
        identify(relay, taken);
    } else {
        enqueue(flow, taken);
    }
}

bool Proxies::forward(int socket, Flow& flow) {
    flow.congested = false;
    while (!flow.chunks.empty() && flow.chunks.front().due <= setting_.now()) {
        const Chunk& chunk = flow.chunks.front();
        std::size_t const left = chunk.bytes.size() - flow.sent;
        ssize_t const count =
            ::send(socket, chunk.bytes.data() + flow.sent, left, MSG_NOSIGNAL | MSG_DONTWAIT);
        if (count < 0 && (errno == EAGAIN || errno == ENOTCONN)) {
            flow.congested = true;
            return true;
        }
        if (count < 0) {
            return errno == EINTR;
        }
        flow.sent += static_cast<std::size_t>(count);
        if (flow.sent == chunk.bytes.size()) {
            flow.held -= chunk.bytes.size();
            flow.sent = 0;
            flow.chunks.pop_front();
        }
    }
    return true;
}

bool Proxies::serve(Relay& relay, const pollfd& near, const pollfd& far) {
    if (relay.silent) {
        // A half-open connection stays until the run ends, so that neither side notices.
        return true;
    }
    if (near.revents != 0) {
        receive(relay.near, relay, relay.upstream);
    }
    if (far.revents != 0) {
        receive(relay.far, relay, relay.downstream);
    }
    for (Flow* const flow : {&relay.upstream, &relay.downstream}) {
        if (!relay.known || is_held(*flow)) {
            continue;
        }
        bool const due = !flow->chunks.empty() && flow->chunks.front().due <= setting_.now();
        bool const to_broker = flow == &relay.upstream;
        if (due && to_broker) {
            on_arrival_(relay.listener->broker);
            if (relay.far < 0 && !connect_to_broker(relay)) {
                return false;
            }
        }
        if (due && !forward(to_broker ? relay.far : relay.near, *flow)) {
            return false;
        }
        if (flow->ended && flow->chunks.empty()) {
            // One side has closed the connection, and the other has received everything.
            return false;
        }
    }
    return relay.known || !relay.upstream.ended;
}

Duration Proxies::until_due(Duration timeout) const {
    for (const Relay& relay : relays_) {
        if (relay.silent) {
            continue;
        }
        for (const Flow* const flow : {&relay.upstream, &relay.downstream}) {
            if (!flow->chunks.empty() && !flow->congested &&
                flow->chunks.front().due > setting_.now()) {
                timeout = std::min(timeout, flow->chunks.front().due - setting_.now());
            }
        }
    }
    return timeout;
}

void Proxies::work(Duration timeout) {
    std::vector<pollfd> polled;
    for (const Listener& listener : listeners_) {
        polled.push_back(pollfd{listener.socket, POLLIN, 0});
    }
    // Omit a descriptor that is neither read nor written: its hang-up would wake poll() again and
    // again.
    auto const add = [&polled](int socket, const Flow& from_it, const Flow& to_it) {
        bool const reads = !from_it.ended && from_it.held < held_max;
        auto const events =
            static_cast<short>((reads ? POLLIN : 0) | (to_it.congested ? POLLOUT : 0));
        polled.push_back(pollfd{events == 0 ? -1 : socket, events, 0});
    };
    for (const Relay& relay : relays_) {
        if (relay.silent) {
            polled.insert(polled.end(), 2, pollfd{-1, 0, 0});
            continue;
        }
        add(relay.near, relay.upstream, relay.downstream);
        add(relay.far, relay.downstream, relay.upstream);
    }
    constexpr std::int64_t second = 1'000'000'000;
    std::int64_t const wait = std::max<std::int64_t>(until_due(timeout).nanoseconds(), 0);
    timespec const limit{wait / second, wait % second};
    ::ppoll(polled.data(), polled.size(), &limit, nullptr);

    std::size_t at = listeners_.size();
    for (auto relay = relays_.begin(); relay != relays_.end(); at += 2) {
        if (serve(*relay, polled[at], polled[at + 1])) {
            ++relay;
            continue;
        }
        close_if_open(relay->near);
        close_if_open(relay->far);
        relay = relays_.erase(relay);
    }
    std::size_t place = 0;
    for (const Listener& listener : listeners_) {
        if (polled[place++].revents != 0) {
            accept_at(listener);
        }
    }
}

void Proxies::end_delays() {
    for (Relay& relay : relays_) {
        for (Flow* const flow : {&relay.upstream, &relay.downstream}) {
            flow->lane_free = setting_.now();
            for (Chunk& chunk : flow->chunks) {
                chunk.due = setting_.now();
            }
        }
    }
}

bool Proxies::is_asked_by(std::uint32_t client, const Relay& relay) const {
    // Count buffered bytes as in flight too: a response that has reached the proxy may not have
    // reached the client, and with pipelining further requests may be behind it.
    bool const in_flight =
        relay.awaits || !relay.upstream.chunks.empty() || !relay.downstream.chunks.empty();
    return relay.known && in_flight && !relay.silent &&
           relay.upstream.from == setting_.network.links().client_member(client);
}

std::uint32_t Proxies::silence(std::uint32_t client) {
    std::uint32_t silent = 0;
    for (Relay& relay : relays_) {
        if (is_asked_by(client, relay)) {
            relay.silent = true;
            ++silent;
        }
    }
    return silent;
}

std::uint32_t Proxies::reset(std::uint32_t client) {
    std::uint32_t broken = 0;
    std::erase_if(relays_, [&](const Relay& relay) {
        bool const hit = is_asked_by(client, relay);
        if (hit) {
            close_with_reset(relay.near);
            close_with_reset(relay.far);
            ++broken;
        }
        return hit;
    });
    return broken;
}

}  // namespace brokersim
