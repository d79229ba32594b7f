// A blocking stream of Asio, with a deadline for each use.
#include "sim/live/broker_socket.h"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>
#include <string>

namespace brokersim {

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
}

broker::Bytes BrokerSocket::exchange(broker::ByteSpan request) const {
    constexpr std::size_t response_max = 1U << 20U;
    auto const receive = [&](std::size_t size) {
        broker::Bytes bytes(size <= response_max ? size : 0);
        return stream_.read(reinterpret_cast<char*>(bytes.data()), std::ssize(bytes))
                   ? bytes
                   : broker::Bytes{};
    };
    stream_.expires_after(timeout_);
    stream_.write(reinterpret_cast<const char*>(request.data()), std::ssize(request));
    broker::Bytes const length = receive(sizeof(std::uint32_t));
    return length.empty() ? length : receive(broker::load_be<std::uint32_t>(length.data()));
}

}  // namespace brokersim
