// Accepts connections, and moves bytes when their links allow it.
#include "sim/live/proxies.h"

#include "broker_core/base/bytes.h"
#include "sim/clients/client_roster.h"
#include "sim/process/exit_code.h"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <boost/asio/steady_timer.hpp>
#include <charconv>
#include <utility>

namespace brokersim {
namespace {

using broker::posix::tcp;

constexpr std::size_t held_max = 1U << 20U;  // bytes buffered per direction before reading stops
constexpr std::string_view client_prefix = "brokersim-";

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
             setting.scheduler, setting.network.links()} {
    times_.set_zones(setting.config.zones, setting.config.zone_latency);
}

std::uint16_t Proxies::reserve_port() {
    auto port = broker::posix::bind_port(context_, {"127.0.0.1", 0});
    if (!port) {
        fail_with(ExitCode::environment, "this machine has no free port");
    }
    return ports_.emplace_back(std::move(*port)).local_endpoint().port();
}

std::uint16_t Proxies::open(std::optional<std::uint32_t> from, std::uint32_t broker,
                            std::uint16_t target_port) {
    std::uint16_t const port = reserve_port();
    if (!broker::posix::listen_on(ports_.back())) {
        fail_with(ExitCode::environment, "a proxy cannot listen on its port");
    }
    listeners_.push_back(Listener{ports_.back(), from, broker, target_port});
    return port;
}

// -------------------------------------------------------------------------------------------------
// Links

std::uint64_t Proxies::ends_of(const Flow& flow) {
    return member_bit(flow.from) | member_bit(flow.to);
}

bool Proxies::is_held(const Flow& flow) {
    Links& links = setting_.network.links();
    bool held = links.stops(flow.from, flow.to, 0);
    if (held && !flow.chunks.empty()) {
        links.mark_cut(flow.from, flow.to, 0);
    }
    for (const MessageFault& fault : links.faults()) {
        if (fault.kind == LinkEffect::clog && fault.strikes(ends_of(flow), 0)) {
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
    std::uint64_t const ends = ends_of(flow);
    links.count_wanted(flow.from, flow.to);
    bool const between_brokers = std::max(flow.from, flow.to) < setting_.config.brokers;
    Time due = between_brokers ? times_.arrival(times_.draw(flow.from, flow.to), ends, 0)
                               : times_.client_arrival(flow.from, flow.to);
    for (MessageFault& fault : links.faults()) {
        if (fault.kind == LinkEffect::clog && fault.strikes(ends, 0)) {
            ++fault.chances;
        }
        if (fault.kind == LinkEffect::bandwidth && fault.strikes(ends, 0) &&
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
    Stream near{tcp::socket{context_}};
    if (broker::posix::error_code ignored; !near.accept(listener.port, ignored)) {
        return;
    }
    Links& links = setting_.network.links();
    for (MessageFault& fault : links.faults()) {
        if (!listener.from && fault.kind == LinkEffect::refuse &&
            fault.strikes(broker_bit(listener.broker), 0)) {
            ++fault.chances;
            links.mark_effective(fault.element);
            near.abort();
            return;
        }
    }
    Relay relay{&listener, std::move(near), {tcp::socket{context_}}};
    std::uint32_t const from = listener.from.value_or(0);
    relay.known = listener.from.has_value();
    relay.upstream.from = relay.downstream.to = from;
    relay.upstream.to = relay.downstream.from = listener.broker;
    relays_.push_back(std::move(relay));
}

void Proxies::await(Stream& source, Relay& relay, Flow& flow) {
    if (!source.ended && flow.held < held_max) {
        broker::posix::await(source.socket, tcp::socket::wait_read, source.awaits_input,
                             [this, &source, &relay, &flow] { receive(source, relay, flow); });
    }
    if (source.has_output()) {
        broker::posix::await(source.socket, tcp::socket::wait_write, source.awaits_room, [] {});
    }
}

void Proxies::receive(Stream& source, Relay& relay, Flow& flow) {
    std::array<char, 65536> bytes;
    std::string_view const taken{bytes.data(), source.receive(as_writable_bytes(std::span{bytes}))};
    if (taken.empty() || relay.silent) {
        return;
    }
    bool const asks = &flow == &relay.upstream;
    relay.awaits = asks;
    if (asks && !relay.known) {
        identify(relay, taken);
    } else {
        enqueue(flow, taken);
    }
}

bool Proxies::forward(Stream& target, Flow& flow) {
    while (target.flush()) {
        if (target.has_output() || flow.chunks.empty() ||
            flow.chunks.front().due > setting_.now()) {
            return true;
        }
        broker::append(target.out, broker::as_bytes(flow.chunks.front().bytes));
        flow.held -= target.unsent();
        flow.chunks.pop_front();
    }
    return false;
}

bool Proxies::serve(Relay& relay) {
    if (relay.silent) {
        // A half-open connection stays until the run ends, so that neither side notices.
        return true;
    }
    for (Flow* const flow : {&relay.upstream, &relay.downstream}) {
        if (!relay.known || is_held(*flow)) {
            continue;
        }
        bool const due = !flow->chunks.empty() && flow->chunks.front().due <= setting_.now();
        bool const to_broker = flow == &relay.upstream;
        if (due && to_broker) {
            on_arrival_(relay.listener->broker);
            if (!relay.far.socket.is_open() &&
                !relay.far.connect(
                    {boost::asio::ip::address_v4::loopback(), relay.listener->target_port})) {
                return false;
            }
        }
        Stream& target = to_broker ? relay.far : relay.near;
        if (!forward(target, *flow)) {
            return false;
        }
        if ((to_broker ? relay.near : relay.far).ended && flow->chunks.empty() &&
            !target.has_output()) {
            // One side has closed the connection, and the other has received everything.
            return false;
        }
    }
    return relay.known || !relay.near.ended;
}

Duration Proxies::until_due(Duration timeout) const {
    for (const Relay& relay : relays_) {
        if (relay.silent) {
            continue;
        }
        for (const Flow* const flow : {&relay.upstream, &relay.downstream}) {
            if (!flow->chunks.empty() && flow->chunks.front().due > setting_.now()) {
                timeout = std::min(timeout, flow->chunks.front().due - setting_.now());
            }
        }
    }
    return timeout;
}

void Proxies::work(Duration timeout) {
    for (Listener& listener : listeners_) {
        broker::posix::await(listener.port, tcp::socket::wait_read, listener.awaits_connection,
                             [this, &listener] { accept_at(listener); });
    }
    for (Relay& relay : relays_) {
        if (!relay.silent) {
            await(relay.near, relay, relay.upstream);
            await(relay.far, relay, relay.downstream);
        }
    }
    // A timer, because latencies are shorter than the milliseconds of run_one_for().
    boost::asio::steady_timer timer{context_,
                                    std::chrono::nanoseconds{until_due(timeout).nanoseconds()}};
    timer.async_wait([](broker::posix::error_code) {});
    context_.restart();
    context_.run_one();
    timer.cancel();
    context_.poll();
    relays_.remove_if([this](Relay& relay) { return !serve(relay); });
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
    relays_.remove_if([&](Relay& relay) {
        bool const hit = is_asked_by(client, relay);
        if (hit) {
            relay.near.abort();
            relay.far.abort();
            ++broken;
        }
        return hit;
    });
    return broken;
}

}  // namespace brokersim
