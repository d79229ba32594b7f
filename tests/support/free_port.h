// A port for a test's own server.
#pragma once

#include "broker_core/posix/stream.h"

#include <catch2/catch.hpp>

#include <cstdint>
#include <utility>
#include <vector>

namespace broker::test {

/// A port that only a server of this test gets: it stays bound until the process ends.
inline std::uint16_t free_port() {
    static boost::asio::io_context context;
    static std::vector<posix::tcp::acceptor> reservations;
    auto reservation = posix::bind_port(context, {"127.0.0.1", 0});
    REQUIRE(reservation.has_value());
    return reservations.emplace_back(std::move(*reservation)).local_endpoint().port();
}

}  // namespace broker::test
