// A blocking stream of Asio, with a deadline for each use.
#include "sim/live/broker_socket.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <ranges>
#include <string>

namespace brokersim {
namespace {

// An ApiVersions request: length 10, key 18, version 0, correlation id 1, empty client id.
constexpr std::array<unsigned char, 14> api_versions{0, 0, 0, 10, 0, 18, 0, 0, 0, 0, 0, 1, 0, 0};

}  // namespace

std::string BrokerAddress::text() const {
    return host.contains(':') && host[0] != '[' ? fmt::format("[{}]:{}", host, port)
                                                : fmt::format("{}:{}", host, port);
}

std::string addresses_of(std::span<const BrokerAddress> brokers) {
    return fmt::to_string(fmt::join(std::views::transform(brokers, &BrokerAddress::text), ","));
}

std::optional<std::uint32_t> host_of(std::span<const BrokerAddress> brokers, std::int32_t id) {
    auto const found = std::ranges::find(brokers, id, &BrokerAddress::id);
    return found == brokers.end()
               ? std::nullopt
               : std::optional{static_cast<std::uint32_t>(found - brokers.begin())};
}

BrokerSocket::BrokerSocket(const BrokerAddress& broker, std::chrono::milliseconds timeout)
    : timeout_{timeout} {
    stream_.expires_after(timeout_);
    stream_.connect(broker.host, std::to_string(broker.port));
    is_connected_ = stream_.good();
}

bool BrokerSocket::send(broker::ByteSpan bytes) const {
    stream_.clear();
    stream_.expires_after(timeout_);
    return stream_.write(reinterpret_cast<const char*>(bytes.data()), std::ssize(bytes)).good();
}

bool BrokerSocket::greet() const {
    return send(std::as_bytes(std::span{api_versions}));
}

bool BrokerSocket::has_answer() const {
    boost::system::error_code ignored;
    return stream_.socket().available(ignored) > 0;
}

bool BrokerSocket::answers() const {
    return !exchange(std::as_bytes(std::span{api_versions})).empty();
}

broker::Bytes BrokerSocket::exchange(broker::ByteSpan request) const {
    constexpr std::size_t response_max = 1U << 20U;
    auto const receive = [&](std::size_t size) {
        broker::Bytes bytes(size <= response_max ? size : 0);
        return stream_.read(reinterpret_cast<char*>(bytes.data()), std::ssize(bytes))
                   ? bytes
                   : broker::Bytes{};
    };
    broker::Bytes const length = send(request) ? receive(sizeof(std::uint32_t)) : broker::Bytes{};
    return length.empty() ? length : receive(broker::load_be<std::uint32_t>(length.data()));
}

}  // namespace brokersim
