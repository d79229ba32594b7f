// TCP on Boost.Asio: a port, and a non-blocking connection with the bytes that it has to send.
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/base/result.h"
#include "broker_core/broker/node_config.h"

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <cstddef>
#include <span>
#include <utility>  // which the headers of Asio 1.18 use without including it

namespace broker::posix {

namespace asio = boost::asio;
using asio::ip::tcp;
using boost::system::error_code;

/// Claims a port, on the first address of the host that this machine has. Connections are refused
/// until it listens. Errors: busy (the port is in use), not_found (a host name without an address),
/// io_error.
Result<tcp::acceptor> bind_port(asio::io_context& context, const Address& address);
/// Errors: busy, io_error: another process has bound the address too, and listens.
Result<void> listen_on(tcp::acceptor& port);

/// Calls on_ready() once the socket is ready, unless such a call is `pending` already.
template <class Socket, class OnReady>
void await(Socket& socket, tcp::socket::wait_type event, bool& pending, OnReady on_ready) {
    if (socket.is_open() && !std::exchange(pending, true)) {
        socket.async_wait(event, [&pending, on_ready](error_code closed) {
            if (!closed) {
                pending = false;
                on_ready();
            }
        });
    }
}

/// Must not move while it awaits its socket.
struct Stream {
    tcp::socket socket;
    Bytes out = {};
    std::size_t sent = 0;  // bytes of `out` already sent
    bool ended = false;    // no more data will arrive
    bool awaits_input = false;
    bool awaits_room = false;

    [[nodiscard]] bool has_output() const { return sent < out.size(); }
    [[nodiscard]] std::size_t unsent() const { return out.size() - sent; }
    /// These two return whether the stream has a socket now. Bytes wait until it is connected.
    bool connect(const tcp::endpoint& address);
    bool accept(tcp::acceptor& port, error_code& error);
    /// Reads what has arrived, as far as it fits. Returns the number of bytes.
    std::size_t receive(std::span<std::byte> into);
    /// Returns false if the connection is broken.
    bool flush();
    void close();
    /// Closes with a reset. The kernel would keep unsent bytes for minutes.
    void abort();
};

}  // namespace broker::posix
