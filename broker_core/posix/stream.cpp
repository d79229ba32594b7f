// Calls Asio without exceptions, and gives its errors their meaning.
#include "broker_core/posix/stream.h"

// NOLINTBEGIN(bugprone-unused-return-value): Asio also returns the error that it sets
namespace broker::posix {
namespace {

std::unexpected<Error> refused(error_code error) {
    return error == asio::error::address_in_use
               ? fail(ErrorCode::busy, "network: the address is in use")
               : fail(ErrorCode::io_error, "network: cannot listen on the address");
}

bool prepare(tcp::socket& socket) {
    error_code ignored;
    socket.non_blocking(true, ignored);
    socket.set_option(tcp::no_delay{true}, ignored);
    return socket.is_open();
}

}  // namespace

Result<tcp::acceptor> bind_port(asio::io_context& context, const Address& address) {
    error_code error;
    auto const found =
        tcp::resolver{context}.resolve(address.host, std::to_string(address.port), error);
    if (error) {
        return fail(ErrorCode::not_found, "network: the host name to listen on has no address");
    }
    for (tcp::endpoint const one : found) {
        tcp::acceptor port{context};
        port.open(one.protocol(), error);
        port.non_blocking(true, error);
        port.set_option(tcp::acceptor::reuse_address{true}, error);
        port.bind(one, error);
        if (!error) {
            return port;
        }
        if (error == asio::error::address_in_use) {
            break;
        }
    }
    return refused(error);
}

Result<void> listen_on(tcp::acceptor& port) {
    constexpr int backlog = 128;
    error_code error;
    port.listen(backlog, error);
    return error ? refused(error) : Result<void>{};
}

bool Stream::connect(const tcp::endpoint& address) {
    socket.async_connect(address, [](error_code) {});  // a failure shows in flush()
    return prepare(socket);
}

bool Stream::accept(tcp::acceptor& port, error_code& error) {
    port.accept(socket, error);
    return prepare(socket);
}

std::size_t Stream::receive(std::span<std::byte> into) {
    error_code error;
    std::size_t const got = socket.read_some(asio::buffer(into.data(), into.size()), error);
    ended = ended || (error && error != asio::error::would_block);
    return got;
}

bool Stream::flush() {
    error_code error;
    while (has_output() && !error) {
        sent += socket.write_some(asio::buffer(out) + sent, error);
    }
    if (!has_output()) {
        out.clear();
        sent = 0;
    } else if (sent > 0 && unsent() <= out.capacity() / 2) {
        // The buffer of a slow reader may never become empty.
        out = Bytes(out.begin() + static_cast<std::ptrdiff_t>(std::exchange(sent, 0)), out.end());
    }
    return !error || error == asio::error::would_block;
}

void Stream::close() {
    // With unread bytes the kernel would reset the connection, and drop the last responses.
    constexpr std::size_t dropped_bytes = 64 << 10;
    error_code ignored;
    socket.receive(asio::mutable_buffer{nullptr, dropped_bytes}, MSG_TRUNC, ignored);
    socket.close(ignored);
    *this = Stream{std::move(socket)};
}

void Stream::abort() {
    error_code ignored;
    socket.set_option(tcp::socket::linger{true, 0}, ignored);
    close();
}

}  // namespace broker::posix
// NOLINTEND(bugprone-unused-return-value)
