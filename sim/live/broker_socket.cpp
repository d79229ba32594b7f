// A blocking socket with timeouts.
#include "sim/live/broker_socket.h"

#include "broker_core/base/bytes.h"

#include <array>
#include <netdb.h>
#include <string>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>
#include <utility>

namespace brokersim {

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
    // An ApiVersions request: length 10, key 18, version 0, correlation id 1, empty client id.
    constexpr std::array<unsigned char, 14> request{0, 0, 0, 10, 0, 18, 0, 0, 0, 0, 0, 1, 0, 0};
    return is_connected() &&
           ::send(socket_, request.data(), request.size(), MSG_NOSIGNAL) == std::ssize(request);
}

bool BrokerSocket::has_answer() const {
    std::byte first{};
    return is_connected() && ::recv(socket_, &first, 1, MSG_PEEK | MSG_DONTWAIT) > 0;
}

bool BrokerSocket::answers() const {
    std::array<std::byte, 4096> response{};
    auto const receive = [&](std::size_t size) {
        return size <= response.size() &&
               std::cmp_equal(::recv(socket_, response.data(), size, MSG_WAITALL), size);
    };
    return ask() && receive(sizeof(std::uint32_t)) &&
           receive(broker::load_be<std::uint32_t>(response.data()));
}

}  // namespace brokersim
