// Tests of the connections between brokers, on loopback.
#include "broker_core/posix/socket_network.h"

#include "tests/support/free_port.h"

#include <catch2/catch.hpp>

#include <algorithm>
#include <chrono>
#include <netinet/in.h>
#include <unistd.h>
#include <vector>

namespace broker::posix {
namespace {

TEST_CASE("socket network: a link whose peer takes no bytes is opened again") {
    asio::io_context context;
    auto peer = bind_port(context, {"127.0.0.1", 0});
    REQUIRE((peer && listen_on(*peer)));
    auto const network = SocketNetwork::open(
        BrokerId{1},
        {{"127.0.0.1", test::free_port()}, {"127.0.0.1", peer->local_endpoint().port()}});
    REQUIRE(network);

    std::vector<int> accepted;  // and never read
    auto const until = std::chrono::steady_clock::now() + std::chrono::seconds{60};
    while (accepted.size() < 2 && std::chrono::steady_clock::now() < until) {
        (*network)->send(BrokerId{2}, Bytes(std::size_t{256} << 10U));
        (*network)->wait(Duration{50'000'000});
        if (int const connection = ::accept(peer->native_handle(), nullptr, nullptr);
            connection >= 0) {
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
        (*sender)->wait(10_ms);
        (*receiver)->wait(10_ms);
        turn_bytes = 0;
        while (std::optional<Event> const event = (*receiver)->next()) {
            turn_bytes += std::get<DatagramReceived>(*event).bytes.size();
        }
    }
    CHECK(turn_bytes >= wanted_bytes);
}

/// A broker's network with raw clients.
class Served {
public:
    Served() {
        auto opened = SocketNetwork::open(BrokerId{1}, {{"127.0.0.1", port_}});
        REQUIRE((opened && (*opened)->admit(Admits::everyone)));
        network = std::move(*opened);
    }
    Served(const Served&) = delete;
    Served& operator=(const Served&) = delete;
    ~Served() { std::ranges::for_each(clients, ::close); }

    /// Connects a client, and receives one request from it.
    ConnectionId connect() {
        sockaddr_in const address{AF_INET, htons(port_), {htonl(INADDR_LOOPBACK)}};
        int const client = clients.emplace_back(::socket(AF_INET, SOCK_STREAM, 0));
        REQUIRE(::connect(client, reinterpret_cast<const sockaddr*>(&address), sizeof address) ==
                0);
        Bytes frame;
        append_be(frame, std::uint32_t{12});
        append_zeros(frame, 12);
        REQUIRE(::write(client, frame.data(), frame.size()) == 16);
        ConnectionId const id = std::get<RequestReceived>(next_event()).connection;
        REQUIRE_FALSE(network->next());
        return id;
    }

    [[nodiscard]] Event next_event() const {
        std::optional<Event> event;
        for (int turn = 0; turn < 100 && !event; ++turn) {
            network->wait(100_ms);
            event = network->next();
        }
        REQUIRE(event);
        return *event;
    }

    [[nodiscard]] std::int64_t shortest_turn_ns(int turns, Duration patience) const {
        auto shortest = std::chrono::nanoseconds::max();
        for (int turn = 0; turn < turns; ++turn) {
            auto const begin = std::chrono::steady_clock::now();
            network->wait(patience);
            shortest = std::min(shortest, std::chrono::steady_clock::now() - begin);
        }
        return shortest.count();
    }

    std::unique_ptr<SocketNetwork> network;
    std::vector<int> clients;

private:
    std::uint16_t port_ = test::free_port();
};

TEST_CASE("socket network: idle connections do not slow a turn") {
    Served served;
    served.connect();
    std::int64_t const alone = served.shortest_turn_ns(2000, Duration{});
    for (int i = 0; i < 400; ++i) {
        served.connect();
    }
    CHECK(served.shortest_turn_ns(2000, Duration{}) < 5 * alone);
}

TEST_CASE("socket network: the reset of a paused connection waits until it is read again") {
    Served served;
    ConnectionId const id = served.connect();
    served.network->read(id, Network::Reading::no);
    linger const reset{1, 0};
    ::setsockopt(served.clients[0], SOL_SOCKET, SO_LINGER, &reset, sizeof reset);
    ::close(std::exchange(served.clients[0], -1));

    served.network->wait(20_ms);  // the reset may end one wait, but no more
    CHECK(served.shortest_turn_ns(3, 20_ms) >= 20'000'000);
    served.network->read(id, Network::Reading::yes);
    CHECK(std::get<ConnectionClosed>(served.next_event()).connection == id);
}

TEST_CASE("socket network: a slow client gets a large response whole, and then the close") {
    Served served;
    ConnectionId const id = served.connect();
    constexpr ssize_t response_bytes = 12 << 20;
    served.network->respond(id, Bytes(response_bytes));
    served.network->close(id);

    Bytes buffer(std::size_t{64} << 10U);
    ssize_t total = 0;
    ssize_t got = -1;
    for (int turn = 0; turn < 20'000 && got != 0; ++turn) {
        served.network->wait(1_ms);
        got = ::recv(served.clients[0], buffer.data(), buffer.size(), MSG_DONTWAIT);
        total += std::max<ssize_t>(got, 0);
    }
    CHECK(got == 0);
    CHECK(total == response_bytes);
}

}  // namespace
}  // namespace broker::posix
