// A port on which connections arrive.
//
// Binding comes before listening: a broker claims its port at its start, so that a second one is
// refused at once, and connections to it are refused until it is able to answer.
#pragma once

#include "broker_core/base/result.h"
#include "broker_core/posix/host_lookup.h"

#include <string>

namespace broker::posix {

class Listener {
public:
    Listener() = default;
    Listener(Listener&& other) noexcept;
    Listener& operator=(Listener&& other) noexcept;
    Listener(const Listener&) = delete;
    Listener& operator=(const Listener&) = delete;
    ~Listener() { close(); }

    /// Errors: busy (the port is in use), not_found (a host name without an address), io_error.
    static Result<Listener> bind(const Address& address);
    /// From now on connections arrive. Errors: the same.
    Result<void> listen();
    void close();
    /// -1: it does not listen.
    [[nodiscard]] int descriptor() const { return listening_ ? descriptor_ : -1; }
    /// The next connection; -1: none is waiting.
    [[nodiscard]] int accept() const;
    [[nodiscard]] bool on_loopback() const { return on_loopback_; }
    /// The bound port: the system chooses a free one for an address with port 0.
    [[nodiscard]] std::uint16_t port() const;

private:
    int descriptor_ = -1;
    bool listening_ = false;
    bool on_loopback_ = false;
};

/// The numeric address of the other end of a connection; empty if that has already gone.
std::string remote_host(int connection);

}  // namespace broker::posix
