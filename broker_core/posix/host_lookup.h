// The network addresses of another broker, found without blocking the event loop.
//
// A name may be unknown when a broker starts, because the machine or container behind it starts
// later, and may get another address with every start. So it is looked up again after each broken
// connection. A look-up can take seconds, in which heartbeats must go on: it runs in a thread of
// the C library.
//
// A name may have several addresses, such as one of IPv6 and one of IPv4, and the broker listens on
// only one of them. Each connection that fails moves on to the next.
#pragma once

#include "broker_core/broker/node.h"

#include <memory>
#include <netdb.h>
#include <string>
#include <sys/socket.h>
#include <vector>

namespace broker::posix {

struct SocketAddress {
    sockaddr_storage storage{};
    socklen_t size_bytes = 0;

    [[nodiscard]] const sockaddr* generic() const {
        return reinterpret_cast<const sockaddr*>(&storage);
    }
    [[nodiscard]] bool is_loopback() const;
    [[nodiscard]] bool operator==(const SocketAddress& other) const;
};

/// Blocks until the name is found, and returns all its addresses.
std::vector<SocketAddress> find_now(const Address& host);

class HostLookup {
public:
    explicit HostLookup(const Address& host);
    HostLookup(HostLookup&&) noexcept = default;
    HostLookup& operator=(HostLookup&&) noexcept = default;
    HostLookup(const HostLookup&) = delete;
    HostLookup& operator=(const HostLookup&) = delete;
    ~HostLookup();

    /// The address to try. nullptr: not known yet; ask again later.
    const SocketAddress* find();
    /// That address has accepted a connection, so it comes first after the next look-up.
    void confirm();
    /// The connection failed or broke: find() goes on to the next address, and after the last one
    /// looks the name up again. Numeric ones stay.
    void forget();
    /// Whether the last look-up found no address.
    [[nodiscard]] bool failed() const { return failed_; }

private:
    struct Request {
        std::string host;
        std::string port;
        addrinfo hints{};
        gaicb asked{};
    };

    std::unique_ptr<Request> request_;  // the C library uses it while a look-up is in progress
    std::vector<SocketAddress> untried_;
    SocketAddress confirmed_;
    bool numeric_ = false;
    bool looking_ = false;
    bool failed_ = false;
};

}  // namespace broker::posix
