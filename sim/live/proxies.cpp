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

constexpr std::size_t held_max = 1U << 20U;  // per direction; then its source has to wait
constexpr std::string_view client_prefix = "brokersim-";

sockaddr_in loopback(std::uint16_t port) {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_port = htons(port);
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    return address;
}

void send_at_once(int socket) {
    int const yes = 1;
    ::setsockopt(socket, IPPROTO_TCP, TCP_NODELAY, &yes, sizeof yes);
}

/// Closes with a reset, as a broken connection ends.
void break_off(int socket) {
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
    for (const Passage& passage : passages_) {
        close_if_open(passage.near);
        close_if_open(passage.far);
    }
    for (const Door& door : doors_) {
        ::close(door.socket);
    }
}

std::uint16_t Proxies::open(std::optional<std::uint32_t> from, std::uint32_t broker,
                            std::uint16_t behind) {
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
    doors_.push_back(Door{socket, from, broker, behind});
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
    if (held && !flow.parcels.empty()) {
        links.mark_cut(flow.from, flow.to, 0);
    }
    for (const MessageFault& fault : links.faults()) {
        if (fault.kind == FaultKind::clog && fault.strikes(ends_of(flow), 0)) {
            held = true;
            if (!flow.parcels.empty()) {
                links.mark_effective(fault.element);
            }
        }
    }
    return held;
}

void Proxies::pass(Flow& flow, std::string_view bytes) {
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
    due = flow.parcels.empty() ? due : std::max(due, flow.parcels.back().due);
    flow.held += bytes.size();
    flow.parcels.push_back(Parcel{due, std::string{bytes}});
}

void Proxies::identify(Passage& passage, std::string_view bytes) {
    passage.first += bytes;
    std::optional<std::string_view> const id = client_id_of(passage.first);
    if (!id) {
        return;
    }
    std::uint32_t const own = clients_of(setting_.config) - 1;  // the harness's own
    std::uint32_t client = own;
    if (id->starts_with(client_prefix)) {
        std::from_chars(id->data() + client_prefix.size(), id->data() + id->size(), client);
        client = std::min(client, own);
    }
    std::uint32_t const member = setting_.network.links().client_member(client);
    passage.there.from = member;
    passage.back.to = member;
    passage.known = true;
    pass(passage.there, std::exchange(passage.first, {}));
}

// -------------------------------------------------------------------------------------------------
// Sockets

void Proxies::accept_at(const Door& door) {
    int const near = ::accept4(door.socket, nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC);
    if (near < 0) {
        return;
    }
    Links& links = setting_.network.links();
    for (MessageFault& fault : links.faults()) {
        if (!door.from && fault.kind == FaultKind::refuse &&
            fault.strikes(broker_bit(door.broker), 0)) {
            ++fault.chances;
            links.mark_effective(fault.element);
            break_off(near);
            return;
        }
    }
    send_at_once(near);
    Passage passage{.door = &door, .near = near};
    std::uint32_t const from = door.from.value_or(0);
    passage.known = door.from.has_value();
    passage.there.from = passage.back.to = from;
    passage.there.to = passage.back.from = door.broker;
    passages_.push_back(std::move(passage));
}

bool Proxies::reach_broker(Passage& passage) {
    passage.far = ::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (passage.far < 0) {
        return false;
    }
    send_at_once(passage.far);
    sockaddr_in const address = loopback(passage.door->behind);
    return ::connect(passage.far, reinterpret_cast<const sockaddr*>(&address), sizeof address) ==
               0 ||
           errno == EINPROGRESS;
}

void Proxies::take(int socket, Passage& passage, Flow& flow) {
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
    bool const asks = &flow == &passage.there;
    passage.awaits = asks;
    if (asks && !passage.known) {
        identify(passage, taken);
    } else {
        pass(flow, taken);
    }
}

bool Proxies::give(int socket, Flow& flow) {
    flow.congested = false;
    while (!flow.parcels.empty() && flow.parcels.front().due <= setting_.now()) {
        const Parcel& parcel = flow.parcels.front();
        std::size_t const left = parcel.bytes.size() - flow.sent;
        ssize_t const count =
            ::send(socket, parcel.bytes.data() + flow.sent, left, MSG_NOSIGNAL | MSG_DONTWAIT);
        if (count < 0 && (errno == EAGAIN || errno == ENOTCONN)) {
            flow.congested = true;
            return true;
        }
        if (count < 0) {
            return errno == EINTR;
        }
        flow.sent += static_cast<std::size_t>(count);
        if (flow.sent == parcel.bytes.size()) {
            flow.held -= parcel.bytes.size();
            flow.sent = 0;
            flow.parcels.pop_front();
        }
    }
    return true;
}

bool Proxies::serve(Passage& passage, const pollfd& near, const pollfd& far) {
    if (passage.silent) {
        return true;  // until the run ends: no side may learn of it
    }
    if (near.revents != 0) {
        take(passage.near, passage, passage.there);
    }
    if (far.revents != 0) {
        take(passage.far, passage, passage.back);
    }
    for (Flow* const flow : {&passage.there, &passage.back}) {
        if (!passage.known || is_held(*flow)) {
            continue;
        }
        bool const due = !flow->parcels.empty() && flow->parcels.front().due <= setting_.now();
        bool const to_broker = flow == &passage.there;
        if (due && to_broker) {
            on_arrival_(passage.door->broker);
            if (passage.far < 0 && !reach_broker(passage)) {
                return false;
            }
        }
        if (due && !give(to_broker ? passage.far : passage.near, *flow)) {
            return false;
        }
        if (flow->ended && flow->parcels.empty()) {
            return false;  // one side has closed it, and the other one has received everything
        }
    }
    return passage.known || !passage.there.ended;
}

Duration Proxies::until_due(Duration patience) const {
    for (const Passage& passage : passages_) {
        if (passage.silent) {
            continue;
        }
        for (const Flow* const flow : {&passage.there, &passage.back}) {
            if (!flow->parcels.empty() && !flow->congested &&
                flow->parcels.front().due > setting_.now()) {
                patience = std::min(patience, flow->parcels.front().due - setting_.now());
            }
        }
    }
    return patience;
}

void Proxies::work(Duration patience) {
    std::vector<pollfd> polled;
    for (const Door& door : doors_) {
        polled.push_back(pollfd{door.socket, POLLIN, 0});
    }
    // A descriptor that nothing is wanted of is left out: its end would wake us again and again.
    auto const add = [&polled](int socket, const Flow& from_it, const Flow& to_it) {
        bool const reads = !from_it.ended && from_it.held < held_max;
        auto const events =
            static_cast<short>((reads ? POLLIN : 0) | (to_it.congested ? POLLOUT : 0));
        polled.push_back(pollfd{events == 0 ? -1 : socket, events, 0});
    };
    for (const Passage& passage : passages_) {
        if (passage.silent) {
            polled.insert(polled.end(), 2, pollfd{-1, 0, 0});
            continue;
        }
        add(passage.near, passage.there, passage.back);
        add(passage.far, passage.back, passage.there);
    }
    constexpr std::int64_t second = 1'000'000'000;
    std::int64_t const wait = std::max<std::int64_t>(until_due(patience).nanoseconds(), 0);
    timespec const limit{wait / second, wait % second};
    ::ppoll(polled.data(), polled.size(), &limit, nullptr);

    std::size_t at = doors_.size();
    for (auto passage = passages_.begin(); passage != passages_.end(); at += 2) {
        if (serve(*passage, polled[at], polled[at + 1])) {
            ++passage;
            continue;
        }
        close_if_open(passage->near);
        close_if_open(passage->far);
        passage = passages_.erase(passage);
    }
    std::size_t place = 0;
    for (const Door& door : doors_) {
        if (polled[place++].revents != 0) {
            accept_at(door);
        }
    }
}

void Proxies::end_delays() {
    for (Passage& passage : passages_) {
        for (Flow* const flow : {&passage.there, &passage.back}) {
            flow->lane_free = setting_.now();
            for (Parcel& parcel : flow->parcels) {
                parcel.due = setting_.now();
            }
        }
    }
}

bool Proxies::is_asked_by(std::uint32_t client, const Passage& passage) const {
    // An answer that has reached the proxy may not have reached the client, and with pipelining
    // further requests may be in flight behind it.
    bool const in_flight =
        passage.awaits || !passage.there.parcels.empty() || !passage.back.parcels.empty();
    return passage.known && in_flight && !passage.silent &&
           passage.there.from == setting_.network.links().client_member(client);
}

std::uint32_t Proxies::silence(std::uint32_t client) {
    std::uint32_t silent = 0;
    for (Passage& passage : passages_) {
        if (is_asked_by(client, passage)) {
            passage.silent = true;
            ++silent;
        }
    }
    return silent;
}

std::uint32_t Proxies::reset(std::uint32_t client) {
    std::uint32_t broken = 0;
    std::erase_if(passages_, [&](const Passage& passage) {
        bool const hit = is_asked_by(client, passage);
        if (hit) {
            break_off(passage.near);
            break_off(passage.far);
            ++broken;
        }
        return hit;
    });
    return broken;
}

}  // namespace brokersim
