// A blocking socket with timeouts.
#include "sim/live/broker_socket.h"

#include <algorithm>
#include <array>
#include <netdb.h>
#include <string>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>
#include <utility>

namespace brokersim {
namespace {

// An ApiVersions request: length 10, key 18, version 0, correlation id 1, empty client id.
constexpr std::array<unsigned char, 14> api_versions{0, 0, 0, 10, 0, 18, 0, 0, 0, 0, 0, 1, 0, 0};

bool send_all(int socket, broker::ByteSpan bytes) {
    return socket >= 0 &&
           ::send(socket, bytes.data(), bytes.size(), MSG_NOSIGNAL) == std::ssize(bytes);
}

}  // namespace

BrokerSocket::BrokerSocket(const BrokerAddress& broker) {
    addrinfo wanted{};
    wanted.ai_socktype = SOCK_STREAM;
    addrinfo* found = nullptr;
    if (::getaddrinfo(broker.host.c_str(), std::to_string(broker.port).c_str(), &wanted, &found) !=
        0) {
        return;
    }
    for (const addrinfo* one = found; one != nullptr && !is_connected(); one = one->ai_next) {
        socket_ = ::socket(one->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
        timeval const timeout{2, 0};
        for (int const option : {SO_SNDTIMEO, SO_RCVTIMEO}) {
            ::setsockopt(socket_, SOL_SOCKET, option, &timeout, sizeof timeout);
        }
        if (::connect(socket_, one->ai_addr, one->ai_addrlen) != 0) {
            ::close(std::exchange(socket_, -1));
        }
    }
    ::freeaddrinfo(found);
}

BrokerSocket::~BrokerSocket() {
    if (is_connected()) {
        ::close(socket_);
    }
}

bool BrokerSocket::ask() const {
    return send_all(socket_, std::as_bytes(std::span{api_versions}));
}

bool BrokerSocket::has_answer() const {
    std::byte first{};
    return is_connected() && ::recv(socket_, &first, 1, MSG_PEEK | MSG_DONTWAIT) > 0;
}

bool BrokerSocket::answers() const {
    return !exchange(std::as_bytes(std::span{api_versions})).empty();
}

broker::Bytes BrokerSocket::exchange(broker::ByteSpan request) const {
    constexpr std::size_t response_max = 1U << 20U;
    auto const receive = [&](std::size_t size) {
        broker::Bytes bytes(std::min(size, response_max));
        return std::cmp_equal(::recv(socket_, bytes.data(), bytes.size(), MSG_WAITALL), size)
                   ? bytes
                   : broker::Bytes{};
    };
    broker::Bytes const length =
        send_all(socket_, request) ? receive(sizeof(std::uint32_t)) : broker::Bytes{};
    return length.empty() ? length : receive(broker::load_be<std::uint32_t>(length.data()));
}

}  // namespace brokersim
