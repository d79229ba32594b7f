// bind, listen and accept, without blocking.
#include "broker_core/posix/listener.h"

#include <array>
#include <cerrno>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <string_view>
#include <unistd.h>
#include <utility>

namespace broker::posix {
namespace {

constexpr int backlog = 128;

std::unexpected<Error> refused() {
    return errno == EADDRINUSE ? fail(ErrorCode::busy, "network: the address is in use")
                               : fail(ErrorCode::io_error, "network: cannot listen on the address");
}

}  // namespace

Listener::Listener(Listener&& other) noexcept
    : descriptor_{std::exchange(other.descriptor_, -1)},
      listening_{std::exchange(other.listening_, false)},
      on_loopback_{other.on_loopback_} {}

Listener& Listener::operator=(Listener&& other) noexcept {
    std::swap(descriptor_, other.descriptor_);
    std::swap(listening_, other.listening_);
    std::swap(on_loopback_, other.on_loopback_);
    return *this;
}

Result<Listener> Listener::bind(const Address& address) {
    std::vector<SocketAddress> const found = find_now(address);
    if (found.empty()) {
        return fail(ErrorCode::not_found, "network: the host name to listen on has no address");
    }
    for (const SocketAddress& one : found) {  // the first one that this machine has
        Listener listener;
        listener.on_loopback_ = one.is_loopback();
        listener.descriptor_ =
            ::socket(one.storage.ss_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
        int const on = 1;
        ::setsockopt(listener.descriptor_, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
        if (::bind(listener.descriptor_, one.generic(), one.size_bytes) == 0) {
            return listener;
        }
        if (errno == EADDRINUSE) {
            return refused();
        }
    }
    return refused();
}

Result<void> Listener::listen() {
    // Until here, another process may have bound the address, too.
    if (::listen(descriptor_, backlog) != 0) {
        return refused();
    }
    listening_ = true;
    return {};
}

void Listener::close() {
    if (descriptor_ >= 0) {
        ::close(descriptor_);
    }
    descriptor_ = -1;
    listening_ = false;
}

std::uint16_t Listener::port() const {
    static_assert(offsetof(sockaddr_in, sin_port) == offsetof(sockaddr_in6, sin6_port));
    sockaddr_in6 address{};
    socklen_t size_bytes = sizeof address;
    ::getsockname(descriptor_, reinterpret_cast<sockaddr*>(&address), &size_bytes);
    return ntohs(address.sin6_port);
}

int Listener::accept() const {
    int const accepted = ::accept4(descriptor_, nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC);
    if (accepted >= 0) {
        int const on = 1;
        ::setsockopt(accepted, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    }
    return accepted;
}

std::string remote_host(int connection) {
    sockaddr_storage storage{};
    auto* const address = reinterpret_cast<sockaddr*>(&storage);
    socklen_t size_bytes = sizeof storage;
    std::array<char, NI_MAXHOST> text{};
    if (::getpeername(connection, address, &size_bytes) != 0 ||
        ::getnameinfo(address, size_bytes, text.data(), text.size(), nullptr, 0, NI_NUMERICHOST) !=
            0) {
        return {};
    }
    // A socket for both families shows an IPv4 client with this prefix.
    constexpr std::string_view mapped = "::ffff:";
    std::string_view const host = text.data();
    bool const is_mapped = host.starts_with(mapped) && host.find('.') != std::string_view::npos;
    return std::string{host.substr(is_mapped ? mapped.size() : 0)};
}

}  // namespace broker::posix
