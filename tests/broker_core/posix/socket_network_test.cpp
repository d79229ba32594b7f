// Tests of the connections between brokers, on loopback.
#include "broker_core/posix/socket_network.h"

#include "tests/support/free_port.h"

#include <catch2/catch.hpp>

#include <chrono>
#include <unistd.h>
#include <vector>

namespace broker::posix {
namespace {

TEST_CASE("socket network: a link whose peer takes no bytes is opened again") {
    Result<Listener> peer = Listener::bind({"127.0.0.1", 0});
    REQUIRE((peer && peer->listen()));
    auto const network = SocketNetwork::open(
        BrokerId{1}, {{"127.0.0.1", test::free_port()}, {"127.0.0.1", peer->port()}});
    REQUIRE(network);

    std::vector<int> accepted;  // and never read
    auto const until = std::chrono::steady_clock::now() + std::chrono::seconds{60};
    while (accepted.size() < 2 && std::chrono::steady_clock::now() < until) {
        (*network)->send(BrokerId{2}, Bytes(std::size_t{256} << 10U));
        (*network)->wait(Duration{50'000'000}, -1);
        if (int const connection = peer->accept(); connection >= 0) {
            accepted.push_back(connection);
        }
    }
    CHECK(accepted.size() == 2);
    for (int const connection : accepted) {
        ::close(connection);
    }
}

TEST_CASE("socket network: one turn reads more than one chunk of a peer") {
    std::vector<Address> const brokers{{"127.0.0.1", test::free_port()},
                                       {"127.0.0.1", test::free_port()}};
    auto const sender = SocketNetwork::open(BrokerId{1}, brokers);
    auto const receiver = SocketNetwork::open(BrokerId{2}, brokers);
    REQUIRE((sender && receiver && (*receiver)->admit(Admits::everyone)));

    constexpr std::size_t wanted_bytes = 80 << 10;
    std::size_t turn_bytes = 0;
    for (int turn = 0; turn < 500 && turn_bytes < wanted_bytes; ++turn) {
        for (int i = 0; i < 256; ++i) {
            (*sender)->send(BrokerId{2}, Bytes(1024));
        }
        (*sender)->wait(10_ms, -1);
        (*receiver)->wait(10_ms, -1);
        turn_bytes = 0;
        while (std::optional<Event> const event = (*receiver)->next()) {
            turn_bytes += std::get<DatagramReceived>(*event).bytes.size();
        }
    }
    CHECK(turn_bytes >= wanted_bytes);
}

}  // namespace
}  // namespace broker::posix
